/* Built by make fix-console. Contains Preact (MIT). */
var A,fn,ns,ue,xt,nt,_n,Qe,hn,At,Tt,gn,qe=Symbol.for("pv"),ot={},st=[],os=/^m(i|n|o|s|text|space)$/,bn=Array.isArray,yn=st.
slice,ke=Object.assign;function Se(e){e&&e.parentNode&&e.remove()}function Xe(e,t,n,s,r){var i={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:qe,__v:r||
++fn,__i:-1,__u:0};return!r&&A.vnode&&A.vnode(i),i}function p(e){return e.children}function et(e,t){this.props=e,this.context=t,this.__g=0}function xe(e,t){if(t!=null){for(var n;t<
e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!="function"||e.props.__P)return null}return e.__&&
xe(e.__,e.__i+1)}function Ct(e){(8&e.__g||(e.__g|=8,ue.push(e),nt++))&&xt==A.debounceRendering||((xt=A.debounceRendering)||
queueMicrotask)(wn)}function wn(){try{for(var e,t,n,s,r,i,a,c=1;ue.length;)if(A.__k&&A.__k(),ue.length>c&&ue.sort(_n),e=
ue.shift(),c=ue.length,e&&8&e.__g&&(r=e.__P)&&(s=(t=e.__v).__e,i=[],a=[],(n=ke({constructor:qe},t)).__v=t.__v+1,A.vnode&&
A.vnode(n),Pt(r,n,t,e.__n,r.namespaceURI,32&t.__u?[s]:null,i,s||xe(t),32&t.__u,a),n.__v=t.__v,n.__.__k[n.__i]=n,xn(i,n,a),
t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=null,n.__k.some(function(d){return d&&(n.__e=d.__e)})}finally{
(nt=ue.length)&&(xt||queueMicrotask)(wn)}}function vn(e,t,n,s,r,i,a,c,d,u,m){var _,f,l,h,M,T,N,C=s.__k||st;for(bn(t)||(t=
[t]),d=ss(n,t,C,d,T=t.length),_=0;_<T;_++)(l=n.__k[_])!=null&&(f=~l.__i&&C[l.__i]||ot,l.__i=_,N=Pt(e,l,f,r,i,a,c,d,u,m),
h=l.__e,(f.ref!=l.ref||8&f.__u)&&(f.ref&&Rt(f.ref,null,l,f),l.ref&&m.push(l.ref,l.__c||h,l)),M=M||h,!(4&l.__u)||l.__v&&d&&
d==f.__e&&typeof l.type=="function"?typeof l.type=="function"&&N!==void 0?d=N:h&&(d=h.nextSibling):d=Sn(l,d,e,!f.__v),f.
__&&(f.__=f.__e=null),l.__u&=-21);return n.__e=M,d}function ss(e,t,n,s,r){var i,a,c,d,u,m,_,f,l,h=n.length,M=h,T=0,N=0,C=e.
__k=Array(r);for(i=0;i<r;i++)(a=t[i])!=null&&typeof a!="boolean"&&typeof a!="function"?(typeof a!="object"||a.constructor===
String?a=C[i]=Xe(null,a):bn(a)?a=C[i]=Xe(p,{children:a}):a.constructor===qe&&a.__b?a=C[i]=Xe(a.type,a.props,a.key,a.ref,
a.__v):C[i]=a,d=i+T,a.__=e,a.__b=e.__b+1,c=null,~(u=a.__i=rs(a,n,d,M))&&(M--,(c=n[u])&&(c.__u|=2)),c&&c.__v?(a.__u|=16,u==
d-1?T--:u==d+1?T++:u!=d&&(u>d?T--:T++,N=1)):(~u||(r>h?T--:r<h&&T++),typeof a.type!="function"&&(a.__u|=4))):C[i]=null;if(N){
for(m=[],_=[],i=0;i<r;i++)if((a=C[i])&&16&a.__u){for(T=0,f=m.length;T<f;)m[l=T+f>>1]<a.__i?T=l+1:f=l;m[T]=a.__i,_[i]=T+1}
for(T=m.length;i--;)_[i]&&(_[i]==T?T--:C[i].__u|=4)}if(M)for(i=0;i<h;i++)!(c=n[i])||2&c.__u||(c.__e==s&&(s=xe(c)),$t(c,c));
return s}function Sn(e,t,n,s){var r,i,a,c,d;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(i=0;i<r.
length;i++)(a=r[i])&&(a.__=e,t=Sn(a,t,n,!1));return t}for(t&&!t.parentNode&&(t=xe(e))&&!t.parentNode&&(t=null),c=e.__e,d=
t;d&&d.nodeType==8;)d=d.nextSibling;for(c!=d&&(!s&&n.moveBefore&&c.parentNode?n.moveBefore(c,t):n.insertBefore(c,t||null)),
t=c;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s"););return t}function rs(e,t,n,s){var r,i=e.key,a=e.type,c=t[n],d=c&&!(2&c.__u);if(c===null&&i==null||d&&i==c.key&&a==c.type)return n;
if(s>(d?1:0)){for(r=n-1;r>=0;r--)if((c=t[r])&&!(2&c.__u)&&i==c.key&&a==c.type)return r;for(r=n+1;r<t.length;r++)if((c=t[r])&&
!(2&c.__u)&&i==c.key&&a==c.type)return r}return-1}function pn(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}
function Ze(e,t,n,s,r){var i,a;if(t=="style")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.
cssText=s=""),s)for(t in s)n&&t in n||pn(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||pn(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(a=Tt[t]||(Tt[t]=is(t)),(e.__a||
(e.__a={}))[t]=At,i=t!=(t=t.replace(hn,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),n?e.addEventListener(t,a,i):e.removeEventListener(
t,a,i));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&
t!="height"&&t!="href"&&t!="list"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="p\
opover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?e.removeAttribute(
t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function is(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[Qe]==null)
t[Qe]=At++;else if(t[Qe]<this.__a[e])return;return n(A.event?A.event(t):t)}}}function Pt(e,t,n,s,r,i,a,c,d,u){var m,_,f,
l,h,M,T,N,C,U,q,kt,ln,dn,we,un,de,ve,se=t.type;if(t.constructor!==qe)return null;128&n.__u&&(d=32&n.__u,m=n.__c.__z)&&(t.
__u|=d,_=i=[],m.nodeType==8?c=tt(m,i):i.push(m),c=i[0]||c),(m=A.__b)&&m(t);e:if(typeof se=="function"){f=a.length;try{if(N=
t.props,C=(m=se.prototype)&&m.render,U=(m=se.contextType)&&s[m.__c],q=m?U?U.props.value:m.__:s,(l=n.__c)?(t.__c=l,2&l.__g&&
(l.__g|=1)):(C?t.__c=l=new se(N,q):(t.__c=l=new et(N,q),l.constructor=se,l.render=cs),U&&U.sub(l),l.state||(l.state={}),
l.__n=s,l.__g|=8,l.__h=[],l.__k=[]),C&&(l.__s||(l.__s=l.state),se.getDerivedStateFromProps&&(l.__s==l.state&&(l.__s=ke({},
l.__s)),ke(l.__s,se.getDerivedStateFromProps(N,l.__s)))),h=l.props,M=l.state,l.__v=t,n.__c){if(N!==h&&C&&!se.getDerivedStateFromProps&&
l.componentWillReceiveProps&&l.componentWillReceiveProps(N,q),t.__v==n.__v&&!(8&l.__g)||!(4&l.__g)&&l.shouldComponentUpdate&&
l.shouldComponentUpdate(N,l.__s,q)===!1){t.__v!=n.__v&&(l.props=N,l.state=l.__s,l.__g&=-9),t.__e=n.__e,t.__k=n.__k,t.__k.
some(function(Q){Q&&(Q.__=t)}),st.push.apply(l.__h,l.__k),l.__k=[],l.__h.length&&a.push(l),c=xe(n);break e}l.componentWillUpdate&&
l.componentWillUpdate(N,l.__s,q),C&&l.componentDidUpdate&&l.__h.push(function(){l.componentDidUpdate(h,M,T)})}else C&&!se.
getDerivedStateFromProps&&l.componentWillMount&&l.componentWillMount(),C&&l.componentDidMount&&l.__h.push(l.componentDidMount);
l.context=q,l.props=N,l.__P=e,l.__g&=-5,kt=A.__r,ln=C?1:25;do l.__g&=-9,kt&&kt(t),m=l.render(l.props,l.state=l.__s,l.context);while(8&
l.__g&&--ln);C&&(st.push.apply(l.__h,l.__k),l.__k=[]),l.state=l.__s,l.getChildContext&&(s=ke({},s,l.getChildContext())),
C&&n.__c&&l.getSnapshotBeforeUpdate&&(T=l.getSnapshotBeforeUpdate(h,M)),dn=m&&m.type===p&&m.key==null?m.props.children:m,
N.__P&&(m=c,r=(e=N.__P).namespaceURI,d=i=null,n.props&&n.props.__P!=e&&(n.__k.some(function(Q){Q&&$t(Q,Q)}),n.__k=null),
c=n.__k&&xe(n,0)),c=vn(e,dn,t,n,s,r,i,a,c,d,u),N.__P&&(t.__e=null,c=m),t.__u&=-161,_&&_.some(Se),l.__h.length&&a.push(l),
1&l.__g&&(l.__g&=-4)}catch(Q){if(a.length=f,t.__v=null,d||i)if(Q&&Q.then){if(t.__u|=128|d,i){for(~(de=i.indexOf(c||void 0))||
(de=i.length);(ve=i[de-1])&&ve.nodeType==8;)de--;for(;de<i.length;de++)if(ve=i[de])if(i[de]=null,we){if(ve==un)break}else{
if(ve.nodeType!=8)break;ve.data.startsWith("$s")&&(un=tt(we=ve))}}if(!we){for(;c&&c.nodeType==8&&c.nextSibling;)c=c.nextSibling;
we=c}(m=tt(we=t.__c.__z||(t.__c.__z=we)))?(t.__e=we,c=m):t.__e=c,c=c&&c.nextSibling}else i&&i.some(Se);else t.__e=n.__e;
t.__k||(t.__k=n.__k||[]),t.__k.some(function(mn){mn&&(mn.__=t)}),Q&&Q.then||kn(t),(m=n.__c)&&m.__v!=t&&((t.__c=m).__v=t),
A.__e(Q,t,n)}}else c=t.__e=as(n.__e,t,n,s,r,i,a,d,u,e);return(m=A.diffed)&&m(t),c}function tt(e,t){if(e&&e.nodeType==8&&
e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.data.startsWith(
"/$s")&&!--n)return e}t&&t.push(e)}}function kn(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(kn))}function xn(e,t,n){for(var s=0;s<
n.length;)Rt(n[s++],n[s++],n[s++]);A.__c&&A.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=[],e.some(function(i){i.call(r)})}catch(i){
A.__e(i,r.__v)}})}function as(e,t,n,s,r,i,a,c,d,u){var m,_,f,l,h,M,T,N,C=n.props||ot,U=t.props,q=t.type;if(q=="svg"?r="h\
ttp://www.w3.org/2000/svg":q=="math"?r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.org/1999/xhtml"),i){for(m=
0;m<i.length;m++)if((h=i[m])&&(q?h.localName==q:h.nodeType==3)){e=h,i[m]=null;break}}if(!e){if(N=u.ownerDocument||document,
!q)return N.createTextNode(U);e=N.createElementNS(r,q,U.is?U:u),c&&(A.__m&&A.__m(t,i),c=!1),i=null}if(q){if(u=q=="templa\
te"&&e.content||e,i=q=="textarea"&&U.defaultValue!=null?null:i&&yn.call(u.childNodes),!c&&i)for(C={},m=0;m<e.attributes.
length;m++)C[(h=e.attributes[m]).name]=h.value;for(m in C)h=C[m],m=="dangerouslySetInnerHTML"?f=h:m=="children"||m in U||
m=="value"&&"defaultValue"in U||m=="checked"&&"defaultChecked"in U||Ze(e,m,null,h,r);for(m in U)h=U[m],m=="children"?l=h:
m=="dangerouslySetInnerHTML"?_=h:m=="value"?M=h:m=="checked"?T=h:c&&typeof h!="function"||C[m]===h||Ze(e,m,h,C[m],r);_?(c||
f&&(_.__html==f.__html||_.__html==e.innerHTML)||(e.innerHTML=_.__html),t.__k=[]):(f&&(e.textContent=""),(q=="foreignObje\
ct"||r=="http://www.w3.org/1998/Math/MathML"&&os.test(q))&&(r="http://www.w3.org/1999/xhtml"),vn(u,l,t,n,s,r,i,a,i?i[0]:
n.__k&&xe(n,0),c,d),i&&i.some(Se)),c&&q!="textarea"||(m="value",q=="progress"&&M==null?e.removeAttribute(m):M==null||M===
e[m]&&(q!="progress"||M)||Ze(e,m,M,C[m],r),m="checked",T!=null&&T!=e[m]&&Ze(e,m,T,C[m],r))}else C===U||c&&e.data==U||(e.
data=U);return e}function Rt(e,t,n,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&(s.__x=null,
typeof t=="function"?t():e(null)):e.current=t}catch(r){A.__e(r,n)}}function $t(e,t,n){var s,r,i,a;if(A.unmount&&A.unmount(
e),!(s=e.ref)||s.current&&s.current!=e.__e||Rt(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(c){
A.__e(c,t)}s.__P=s.__n=null}if(s=e.__k)for(a=0;a<s.length;a++)s[a]&&$t(s[a],t,typeof e.type!="function"||n&&!e.props.__P);
n||((s=e.__c)&&(s=s.__z)&&(r=tt(s,i=[]))&&(s==e.__e&&i.some(Se),Se(r),Se(s)),Se(e.__e)),e.__e=e.__c=e.__=null}function cs(e,t,n){
return this.constructor(e,n)}function Tn(e,t){var n,s,r,i;A.__&&A.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(n=e&&32&
e.__u)?null:t.__k,t.__k=Xe(p,{children:[e]}),r=[],i=[],Pt(t,t.__k,s||ot,ot,t.namespaceURI,s?null:t.firstChild?yn.call(t.
childNodes):null,r,s?s.__e:t.firstChild,n,i),xn(r,t.__k,i),t.__k.props.children=null}function Cn(e){function t(n){var s,r;return this.getChildContext||(s=new Set,(r={})[t.__c]=this,this.getChildContext=function(){
return r},this.shouldComponentUpdate=function(i){this.props.value!=i.value&&s.forEach(function(a){a.__g|=4,Ct(a)})},this.
sub=function(i){s.add(i);var a=i.componentWillUnmount;i.componentWillUnmount=function(){s.delete(i),a&&a.call(i)}}),n.children}
return t.__c="__cC"+gn++,t.__=e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}A={__e:function(e,t,n,s){for(var r,i,a;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((a=(i=r.constructor)&&
i.getDerivedStateFromError)&&r.setState(i.getDerivedStateFromError(e)),r.componentDidCatch&&(r.componentDidCatch(e,s||{}),
a=1),a&&8&r.__g)return void(r.__g|=2)}catch(c){e=c}}throw nt=0,e}},fn=0,ns=function(e){return e!=null&&e.constructor===qe},
et.prototype.setState=function(e,t){var n=this.__s;n&&n!=this.state||(n=this.__s=ke({},this.state)),typeof e=="function"&&
(e=e(ke({},n),this.props)),e&&(ke(n,e),this.__v&&(t&&this.__k.push(t),Ct(this)))},et.prototype.forceUpdate=function(e){this.
__v&&(this.__g|=4,e&&this.__h.push(e),Ct(this))},et.prototype.render=p,ue=[],nt=0,_n=function(e,t){return e.__v.__b-t.__v.
__b},Qe=Symbol(),hn=/(PointerCapture)$|Capture$/i,At=0,Tt={},gn=0;var Ln,K,An,Nt=Object.is,rt=0,On=[],it=[],H=A,Pn=H.__r,Rn=H.diffed,$n=H.__c,Nn=H.unmount;function De(e){var t=Ln++;H.__h&&
H.__h(K,t,rt||e),rt=0;var n=K.__H||(K.__H={__:[],__h:[]});return n.__[t]||(n.__[t]={})}function v(e){return rt=1,ls(Bn,e)}
function ls(e,t,n){var s,r=De(2);return r.t=e,r.__c||(r.__=[n?n(t):Bn(void 0,t),function(i){var a=(r.__N||r.__)[0],c=r.t(
a,i);Nt(a,c)||(r.__N=[c,r.__[1]],r.__c.setState({}))}],r.__c=K,K.__f||(K.__f=!0,K.shouldComponentUpdate=(s=K.shouldComponentUpdate,
function(i,a,c){var d=this.__H;if(!d)return!0;var u=!1,m=this.props!=i;if(d.__.some(function(f){f.__N&&(u=!0,Nt(f.__[0],
f.__N[0])||(m=!0))}),s){var _=s.call(this,i,a,c);return u?_||m:_}return!u||m}))),r.__}function X(e,t){var n=De(3);!H.__s&&
Et(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,K.__H.__h.push(n))}function In(e,t){var n=De(4);!H.__s&&Et(n.__H,t)&&(n.__P=!1,n.__=
e,n.u=t,K.__h.push(n))}function me(e){return rt=5,ds(function(){return{current:e}},[])}function ds(e,t){var n=De(7);return Et(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function re(e){var t=K.context[e.__c],n=De(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(K)),t.props.value):e.__}function qn(e){for(var t,n=[],s=function(){try{Be(t)}catch(r){e?H.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},
n.push(t))}};t=it.shift();)s();it=n}function us(){var e;do for(qn(1);e=On.shift();){var t=e.__H;if(e.__P&&t)try{t.__h.some(
Be),t.__h.some(Mt),t.__h=[]}catch(n){t.__h=[],H.__e(n,e.__v)}}while(it.length)}H.__k=qn,H.__r=function(e){Pn&&Pn(e);var t=e.
__c,n=t.__H;n&&(K==t?t.__h=[]:(n.__h.some(Be),n.__h.some(Mt)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=
void 0})),K=t,Ln=0},H.diffed=function(e){Rn&&Rn(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&En(On.push(t)),t.__H.__.some(
function(n){n.u&&(n.__H=n.u)})),K=null},H.__c=function(e,t){t.some(function(n){try{n.__h.some(Be),n.__h=n.__h.filter(function(s){
return!s.__||Mt(s)})}catch(s){n.__h=[function(){throw s}]}}),$n&&$n(e,t)},H.unmount=function(e){Nn&&Nn(e);var t,n,s=e.__c;
s&&s.__H&&(s.__H.__.some(function(r){try{if(r.__P&&r.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&
n.__c}r.__P=n,En(it.push(r))}else Be(r)}catch(i){t=i}}),s.__H=void 0,t&&H.__e(t,s.__v))};var Mn=typeof requestAnimationFrame==
"function";function ms(e){var t=function(){clearTimeout(n),Mn&&cancelAnimationFrame(s),setTimeout(e)},n=setTimeout(t,35),
s=Mn&&requestAnimationFrame(t)}function En(e){e!=1&&An==H.requestAnimationFrame||((An=H.requestAnimationFrame)||ms)(us)}
function Be(e){var t=e.__c;typeof t=="function"&&(e.__c=void 0,t())}function Mt(e){e.__c=e.__()}function Et(e,t){return!e||
e.length!=t.length||t.some(function(n,s){return!Nt(n,e[s])})}function Bn(e,t){return typeof t=="function"?t(e):t}var P=await(await fetch("settings.json")).json();P.nodes=P.nodes.map(e=>new URL("..",location.href).pathname.slice(0,-1)+
e);var Pe={on:!1},ps=/\/(Read|Get|GetTimeline|List(Timelines|Cursors|Recipients|Participants|Policies|Access))$/,ie={get:()=>sessionStorage.
getItem("token")??"",set:e=>sessionStorage.setItem("token",e)},W=class extends Error{constructor(n,s){super(n);this.status=
s}status;get transient(){return this.status===0||this.status===429||this.status>=500&&this.status!==501}},fs=15e3;async function pe(e,t,n){
let s=new Headers(t&&{"Content-Type":"application/json"});ie.get()&&s.set("Authorization","Bearer "+ie.get());let r,i;try{
r=await fetch(e,{method:t?"POST":"GET",body:JSON.stringify(t),headers:s,redirect:"error",signal:AbortSignal.any([n,AbortSignal.
timeout(fs)])}),i=await r.text()}catch{throw new W("the server does not answer",0)}if(r.ok)return i;r.status===401&&e.startsWith(
"/")&&dispatchEvent(new Event("refused"));let a=r.headers.get("Content-Type")??"";if(a.includes("json")){let{message:c,detail:d}=JSON.
parse(i);i=c??d??i}else(a.includes("html")||!i.trim())&&(i=`a proxy answers ${e} with the HTTP status ${r.status}`);throw new W(
i.trim(),r.status)}var Lt=0,Dn=[];function Fn(e,t){Lt=P.nodes.indexOf(e),Dn=t}function _s(e){let t=P.nodes.map((n,s)=>(e+
1+s)%P.nodes.length);return t.find(n=>!Dn.includes(P.nodes[n]))??t[0]}async function Ot(e,t,n){let s=Lt;try{return JSON.
parse(await pe(P.nodes[s]+e,t,n))}catch(r){throw r instanceof W&&r.transient&&!n.aborted&&(Lt=_s(s),dispatchEvent(new Event(
"failed"))),r}}async function g(e,t,n,s){let r="/tidemark.v1."+e;return Pe.on&&ps.test(e)&&(t={...t,consistency:{local:{}}}),
s===void 0?Ot(r,t,n):JSON.parse(await pe(s+r,t,n))}var Re=(...e)=>t=>{if(!(t instanceof W&&e.includes(t.status)))throw t};function V(e,t={}){let n=new URLSearchParams(Object.entries(t).filter(s=>!!s[1]));return`#/${e}${n.size?"?"+n:""}`}var I=(e,t)=>{
location.hash=V(e,t)};function jn(){let[e,t]=v(location.hash);X(()=>{let r=()=>t(location.hash);return r(),addEventListener(
"hashchange",r),()=>removeEventListener("hashchange",r)},[]);let[,n,s]=/^#\/([^?]*)\??(.*)/.exec(e)??[];return{page:n||"\
overview",params:Object.fromEntries(new URLSearchParams(s))}}var hs=Symbol.for("pv"),gs=0;function o(e,t,n,s,r,i){t||(t={});var a,c,d=t;if("ref"in d&&typeof e!="function")for(c in d={},t)c=="ref"?a=t[c]:d[c]=t[c];
var u={type:e,props:d,key:n,ref:a,__k:null,__:null,__b:0,__e:null,__c:null,constructor:hs,__v:--gs,__i:-1,__u:0};return(r||
i)&&(u.__source=r,u.__self=i),A.vnode&&A.vnode(u),u}var B=50,L=e=>o("span",{class:`badge ${e.tone??""}`,children:e.children}),k=e=>o("p",{class:`note ${e.tone??""}`,role:e.
tone==="bad"?"alert":"status",children:e.children}),$=({of:e})=>e?o("time",{dateTime:e,title:e,children:[e.slice(0,19).replace(
"T"," ")," UTC"]}):o(p,{children:"\u2013"}),Y=({id:e})=>o("a",{href:V("timeline",{id:e}),children:e}),ee=e=>o("a",{href:V(
"message",{timeline:e.timeline,seq:e.seq}),children:e.children??`#${e.seq}`}),y=e=>o("section",{"aria-label":e.title,children:[
o("div",{class:"row heading",children:[o("h2",{children:e.title}),o("div",{class:"row",children:e.tools})]}),e.children]}),
Z=e=>o("button",{type:"button","aria-pressed":e.on,onClick:()=>e.set(!e.on),children:e.children}),ae=({of:e})=>o("dl",{children:Object.
entries(e).map(([t,n])=>n?o(p,{children:[o("dt",{children:t}),o("dd",{children:n})]},t):null)});function S({of:{data:e,error:t},
children:n}){let s=t instanceof W?t:void 0;return o(p,{children:[t&&o(k,{tone:s?.status===403?"warn":"bad",children:[t.message,
s?.transient&&". Trying again",e!==void 0&&". What follows is the last answer","."]}),e!==void 0?n(e):!t&&o("p",{class:"\
soft","aria-busy":"true",children:"Loading\u2026"})]})}function x({name:e,rows:t,columns:n,empty:s="None.",id:r}){if(!t.
length)return o("p",{class:"soft",children:s});let i=Object.entries(n);return o("div",{class:"scroll",role:"group","aria\
-label":e,tabIndex:0,children:o("table",{"aria-label":e,children:[o("thead",{children:o("tr",{children:i.map(([a])=>o("t\
h",{scope:"col",children:a}))})}),o("tbody",{children:t.map((a,c)=>o("tr",{children:i.map(([d,u])=>o("td",{"data-label":d,
children:o("div",{children:u(a)})}))},r?.(a)??c))})]})})}function F(...e){let t=JSON.stringify(e),[n,s]=v({key:t,tokens:[]}),
r=n.key===t?n.tokens:[],i=a=>(a||r.length>0)&&o("div",{class:"row",children:[o("button",{disabled:!r.length,onClick:()=>s(
{key:t,tokens:r.slice(0,-1)}),children:"Previous"}),o("button",{disabled:!a,onClick:()=>s({key:t,tokens:[...r,a]}),children:"\
Next"}),o("span",{class:"soft",role:"status",children:["Page ",r.length+1]})]});return{token:r.at(-1)??"",buttons:i}}var It=e=>Object.
fromEntries(new FormData(e)),qt=({fields:e,values:t={},readOnly:n})=>o(p,{children:Object.entries(e).map(([s,{label:r,hint:i,
options:a,...c}])=>o("label",{children:[r,a?o("select",{name:s,disabled:n,children:a.map(d=>o("option",{selected:d===t[s],
children:d}))}):o("input",{name:s,defaultValue:t[s],placeholder:i,required:c.required,readOnly:n,type:c.type,autocomplete:"\
off",autocapitalize:"off",spellcheck:!1})]},s+t[s]))}),j=e=>o("form",{class:"row",onSubmit:t=>(t.preventDefault(),e.send(
It(t.currentTarget))),children:[o(qt,{fields:e.fields,values:e.values}),o("button",{class:"primary",children:e.button})]});var ne=Cn(null),te=e=>re(ne).caller.verbs.includes(e);function E({verb:e,label:t,...n}){let{caller:s,ask:r}=re(ne);if(e&&
!s.verbs.includes(e))return null;let i=t&&`${t}: ${n.title}`,a=n.final?"final":void 0;return o("button",{class:a,"aria-l\
abel":i,onClick:()=>r(n),children:t??n.title})}function bs(e){return e instanceof W&&e.transient?`The outcome is unknown\
: ${e.message}. Look before you repeat it.`:`Failed: ${e.message}.`}function Un({action:e,closed:t}){let n=me(null),[s]=v(
()=>new AbortController),[r,i]=v(e.values??{}),[a,c]=v(),[d,u]=[a?.tone==="",a?.tone==="good"];In(()=>n.current.showModal(),
[]),X(()=>()=>s.abort(),[]);async function m(_){if(_.preventDefault(),d||u)return;let f=l=>c({tone:"",text:`${l} Closing\
 this does not undo what was sent.`});f("Waiting for the cluster.");try{c({tone:"good",text:await e.run(s.signal,r,f)})}catch(l){
c({tone:"bad",text:bs(l)})}dispatchEvent(new Event("acted"))}return o("dialog",{ref:n,"aria-labelledby":"action","aria-d\
escribedby":"effect",onClose:t,children:o("form",{onSubmit:m,onInput:_=>i(It(_.currentTarget)),children:[o("h2",{id:"act\
ion",children:e.title}),o("p",{id:"effect",children:e.effect}),o(qt,{fields:e.fields??{},values:e.values,readOnly:d||u}),
o("h3",{children:"On the command line"}),o("pre",{children:e.command(r)}),o("div",{"aria-live":"polite",children:a&&o(k,
{tone:a.tone,children:a.text})}),o("div",{class:"row",children:[o("button",{type:"button",onClick:()=>n.current.close(),
children:a?"Close":"Cancel"}),e.run&&o("button",{class:e.final?"primary final":"primary","aria-disabled":d||u,children:"\
Confirm"})]})]})})}var J=3e3;async function Fe(e,t){for(e&&await new Promise(n=>setTimeout(n,e));document.hidden;)await new Promise(n=>document.
addEventListener("visibilitychange",n,{once:!0,signal:t}));t.aborted&&await new Promise(()=>{})}function w(e,t=[],n=0){let s=JSON.
stringify(t),[r,i]=v({}),[a,c]=v(0);return X(()=>{let d=new AbortController,{signal:u}=d;addEventListener("acted",()=>c(
a+1),{signal:u});let m=r.key===s?r.data:void 0;return(async()=>{for(let _=0;;){await Fe(_,u);let f;if(await e(u,m).then(
l=>m=l,l=>f=l),u.aborted||(i({key:s,data:m,error:f}),_=f?f instanceof W&&f.transient?J:0:n,!_))return}})(),()=>d.abort()},
[s,n,a]),r.key===s?r:{}}var je=class extends Error{constructor(n,s,r){super(s,r);this.reason=n}reason;name="DeviceError"};var Hn={};function Bt(e,t,n){if(e)return e;let s=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new je("UNSUPPORTED",`${s}There is no ${t} here: ${n}`)}function ys(e,t,n){if(e?.byteLength===t)return new Uint8Array(
e);throw new je("INVALID_ARGUMENT",`${n} of setCryptography must return ${t} bytes`)}async function Dt(e){if(Hn.sha256)return ys(await Hn.sha256(e),32,"sha256");let t=globalThis.process?.getBuiltinModule?.(
"node:crypto");if(t?.hash)return t.hash("sha256",e,"buffer");let n=Bt(globalThis.crypto?.subtle,"crypto.subtle","pass sh\
a256 to setCryptography");return new Uint8Array(await n.digest("SHA-256",e))}var ws;var fe=e=>(ws??=new(Bt(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(e);function _e(e){let t="";for(let n of typeof e==
"string"?fe(e):e)t+=String.fromCharCode(n);return btoa(t)}function at(e=""){let t=atob(e),n=new Uint8Array(t.length);for(let s=0;s<
n.length;s++)n[s]=t.charCodeAt(s);return n}function Wn(e){return e.length/4*3-(e.endsWith("==")?2:e.endsWith("=")?1:0)}function Ue(e){let[t="",n=""]=/\.(\d+)/.exec(e)??[];return BigInt(Date.parse(e.replace(t,"")))*1000000n+BigInt(n.padEnd(
9,"0").slice(0,9))}function ct(e,t){for(let n=0,s=Math.min(e.length,t.length);n<s;n++)if(e.charCodeAt(n)!==t.charCodeAt(n))return e.codePointAt(
n)-t.codePointAt(n);return e.length-t.length}var zn=e=>_e(e).replaceAll("+","-").replaceAll("/","_").replaceAll("=",""),$e=()=>zn(crypto.getRandomValues(new Uint8Array(
32))),Ft=async e=>new Uint8Array(await crypto.subtle.digest("SHA-256",fe(e))),Vn={client_id:P.oidc_client_id,redirect_uri:location.
origin+location.pathname,...P.oidc_resource&&{resource:P.oidc_resource}};async function Kn(e,t){let{origin:n}=new URL(e);
if(![location.href,P.oidc_issuer,...P.oidc_origins??[],...P.search_urls??[]].some(i=>new URL(i).origin===n))throw new Error(
`the provider has an endpoint at ${n}; add that to --oidc-origins`);let r=await fetch(e,t).catch(()=>{throw new Error(`${n}\
 does not answer, or does not allow requests from ${location.origin}`)});return r.json().catch(()=>{throw new Error(`${e}\
 answers with the HTTP status ${r.status}, and no JSON`)})}async function Jn(){let e=await Kn(P.oidc_issuer.replace(/\/$/,
"")+"/.well-known/openid-configuration");if(e.issuer!==P.oidc_issuer)throw new Error(`the provider names another issuer \
than --oidc-issuer: ${e.issuer??"none"}`);if(!e.authorization_endpoint||!e.token_endpoint)throw new Error("the provider \
has no page for signing in; paste one of its tokens");return e}async function Yn(){let e={state:$e(),verifier:$e(),hash:location.
hash};sessionStorage.setItem("attempt",JSON.stringify(e));let t=new URL((await Jn()).authorization_endpoint),n={...Vn,response_type:"\
code",scope:P.oidc_scopes?.join(" ")??"openid",state:e.state,code_challenge:zn(await Ft(e.verifier)),code_challenge_method:"\
S256",...P.oidc_audience&&{audience:P.oidc_audience}};for(let[s,r]of Object.entries(n))t.searchParams.set(s,r);location.
assign(t)}var Gn=e=>new Error(`the provider says ${[e.error,e.error_description].filter(Boolean).join(": ")||"nothing"}`);
async function Zn(){let e=new URLSearchParams(location.search);if(!e.has("state"))return;let t=JSON.parse(sessionStorage.
getItem("attempt")??"{}");if(sessionStorage.removeItem("attempt"),history.replaceState(null,"",location.pathname+(t.hash??
"")),e.get("state")!==t.state)throw new Error("this tab has not begun that sign-in");let n=e.get("code");if(!n)throw Gn(
Object.fromEntries(e));let s=new URLSearchParams({...Vn,grant_type:"authorization_code",code:n});s.set("code_verifier",t.
verifier);let r=await Kn((await Jn()).token_endpoint,{method:"POST",body:s}),i=P.oidc_token==="id"?r.id_token:r.access_token;
if(!i)throw Gn(r);if(i.split(".").length!==3&&!i.startsWith("tmk_"))throw new Error("the provider gives no JSON Web Toke\
n; set --oidc-audience or --oidc-resource, or --oidc-token id");ie.set(i)}function Qn(e,t){let n=new Map;for(let[,s,r="",i]of e.matchAll(/^(?:tidemark_)?(\w+)(?:\{(.*)\})? (\S+)$/gm)){if(!t.test(
s))continue;let a=Array.from(r.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g),([,c,d])=>[c,d]);n.has(s)||n.set(s,[]),n.get(s).push(
{labels:Object.fromEntries(a),value:Number(i)})}return n}var He=e=>e.reduce((t,n)=>t+n,0),Te=(e,t)=>e?.get(t)?.map(n=>n.
value)??[],We=(e,t)=>e?.has(t)?He(Te(e,t)):NaN,Ne=({from:e,to:t},n)=>Math.max(0,He(Te(t,n))-He(Te(e,n)));function Ge(e,t){
let n=new Map;for(let{from:s,to:r}of e)for(let[i,a]of[[r,1],[s,-1]])for(let{labels:c,value:d}of i.get(t+"_bucket")??[]){
let u=c.le==="+Inf"?1/0:Number(c.le);n.set(u,(n.get(u)??0)+a*d)}return lt(.99,[...n].sort(([s],[r])=>s-r))}function lt(e,t){
let n=e*(t.at(-1)?.[1]??0),[s,r]=[0,0];for(let[i,a]of n>0?t:[]){if(a>=n)return i===1/0?s:s+(i-s)*(n-r)/(a-r);[s,r]=[i,a]}
return NaN}var he=e=>e.role==="MEMBER_ROLE_VOTER",ze=5*6e4,vs=5e3,Xn=e=>"name of "+e;function Ss(e){let t=e.filter(i=>!i.name),s=(G(
e)?.members??[]).filter(i=>!e.some(a=>a.name===i.node_id)),r=t.length===1&&s.length===1&&!s[0].reachable?s[0].node_id:void 0;
for(let i of t)i.name=r??/^https?:\/\/(\S+)/.exec(i.error)?.[1]??location.host}async function oe(e,t){let n=AbortSignal.
any([e,AbortSignal.timeout(vs)]),s=await Promise.all(P.nodes.map(async a=>{try{let c=await g("ClusterService/Status",{},
n,a);sessionStorage.setItem(Xn(a),c.node_id);let d=t&&Qn(await pe(a+"/metrics",void 0,n),t);return{path:a,name:c.node_id,
status:c,metrics:d}}catch(c){return{path:a,name:sessionStorage.getItem(Xn(a))??"",error:c.message}}}));Ss(s);let r=G(s),
i=s.filter(a=>!a.status).map(a=>a.path);return r&&Fn(s.find(a=>a.status===r).path,i),s}function G(e){let t=n=>2*Number(n.
term)+ +(n.role==="leader");return e.flatMap(n=>n.status??[]).sort((n,s)=>t(s)-t(n))[0]}function dt(e,t){let n=e.at(-1),
s=c=>c.nodes[t].status?.started_at,r=e.find(c=>c.nodes[t].metrics&&s(c)===s(n)),[i,a]=[r?.nodes[t].metrics,n.nodes[t].metrics];
return i&&a&&r!==n?[{from:i,to:a,seconds:(n.millis-r.millis)/1e3}]:[]}var Ce=({alert:e})=>o("a",{href:V("runbook",{alert:e}),"aria-label":`What to do about ${e}`,children:"What to do"}),ut=({
of:e})=>o(p,{children:e.split(/(\[[^\]]+\]\([^)]+\)|`[^`]+`|\*\*[^*]+\*\*)/).map((t,n)=>{if(n%2===0)return t;if(t[0]==="\
`")return o("code",{children:t.slice(1,-1)});if(t[0]==="*")return o("strong",{children:t.slice(2,-2)});let[s,r]=t.slice(
1,-1).split("](");if(r[0]==="#")return o("a",{href:V("runbook",{alert:r.slice(1)}),children:o(ut,{of:s})});let i=r.includes(
"://")?r:("docs/"+r).replace("docs/../","");return i.includes(s)?o("code",{children:i}):o(p,{children:[o(ut,{of:s})," ",
o("span",{class:"soft",children:["(",i,")"]})]})})}),eo=({of:e})=>o(p,{children:e.trim().split(/\n{2,}/).map(t=>{if(/^(```|\||    )/.
test(t))return o("pre",{children:t.replace(/^```.*\n?/gm,"")});let[n,...s]=t.split(/^\d+\. /m);return o(p,{children:[n&&
o("p",{children:o(ut,{of:n})}),s.length>0&&o("ol",{class:"steps",children:s.map(r=>o("li",{children:o(ut,{of:r})}))})]})})});
function to({params:{alert:e=""}}){return o(S,{of:w(t=>pe("runbooks.md",void 0,t)),children:t=>{let[n,...s]=t.replace(/^# .*/,
"").split(/^## /m),r=s.map(a=>/(.*)\n([^]*)/.exec(a)),i=r.filter(([,a])=>a.toLowerCase()===e.toLowerCase());return o(p,{
children:[(i.length?i:r).map(([,a,c])=>o(y,{title:a,children:o(eo,{of:c})})),o(y,{title:"For every alert",tools:o("a",{href:V(
"runbook"),children:"All runbooks"}),children:o(eo,{of:n})})]})}})}function ks({ended:e,readLocally:t}){let n=w(i=>oe(i),[],J).data,s=n&&G(n);if(X(()=>{s?.leader_id&&e()},[s]),!n||s?.leader_id)
return null;if(!s)return o(k,{tone:"bad",children:["No node answers. ",o(Ce,{alert:"TidemarkNodeDown"})]});let r=s.members.
filter(i=>!i.reachable).map(i=>i.node_id).join(", ");return o(k,{tone:"bad",children:["The cluster has no leader, so wri\
tes and up-to-date reads fail."," ",r&&`${s.node_id} does not reach ${r}. `,o(Ce,{alert:"TidemarkNoLeader"})," ",o("butt\
on",{onClick:t,children:["Read what ",s.node_id," has"]})]})}function no({quiet:e}){let[t,n]=v(!1),[s,r]=v(Pe.on);X(()=>{
let a=()=>n(!0);return addEventListener("failed",a),()=>removeEventListener("failed",a)},[]);function i(a){Pe.on=a,r(a),
dispatchEvent(new Event("acted"))}return e?null:s?o(k,{tone:"warn",children:["Reads are local: they show what one node h\
as, and may lack acknowledged writes."," ",o("button",{onClick:()=>i(!1),children:"Read up to date"})]}):t?o(ks,{ended:()=>n(
!1),readLocally:()=>i(!0)}):null}var xs=new Intl.NumberFormat("en",{maximumSignificantDigits:3}),b=e=>BigInt(e).toLocaleString("en"),D=(e,t)=>`${b(e)} ${t}${Number(
e)===1?"":"s"}`,ge=e=>Number.isFinite(e)?xs.format(e):"\u2013";function z(e){let[t,n]=[Number(e),0];for(;t>=1e3&&n<5;n++)
t/=1024;return Number.isFinite(t)?`${ge(t)} ${["B","KiB","MiB","GiB","TiB","PiB"][n]}`:"\u2013"}function O(e){let t=typeof e==
"number"?e:parseFloat(e??"");if(!Number.isFinite(t))return"\u2013";let s=[[86400,"d"],[3600,"h"],[60,"min"],[1,"s"]].find(
([r])=>Math.abs(t)>=r);return s?`${ge(t/s[0])} ${s[1]}`:`${ge(Math.round(t*1e5)/100)} ms`}var Ts={s:1,m:60,h:3600,d:86400,
w:7*86400,y:365*86400},Ve=e=>e.replace(/\s/g,"").replace(/^[\d.]+$/,"$&h");function mt(e){let t=0;if(Ve(e).replace(/(\d*\.?\d+)([smhdwy])/g,
(s,r,i)=>(t+=Number(r)*Ts[i],"")))throw new Error(`${e} is not a number of hours, or a duration such as 30d`);return`${Math.
round(t)}s`}var be=e=>Array.from(atob(e),t=>t.charCodeAt(0).toString(16).padStart(2,"0")).join("");function R(...e){let t=n=>/^[\w@%+=:,./-]+$/.
test(n)?n:`'${n.replaceAll("'","'\\''")}'`;return["tidemark",...e.filter(n=>typeof n=="string").map(t)].join(" ")}var oo=["reader","writer","moderator"],so="PARTICIPANT_ROLE_",Me=e=>e.slice(so.length).toLowerCase(),ro=e=>so+e.toUpperCase(),
io=(e,t)=>e!=="PARTICIPANT_ROLE_READER"||["read","tail","ack"].includes(t),ao=(e,t)=>!e.verbs.includes(t)&&!!e.participant_verbs?.
includes(t);function pt(e,t){return ao(e,t)?!!e.participant&&io(e.participant.role,t):e.verbs.includes(t)}function co(e,t,n,s){
if(!ao(e,n))return"";if(!e.participant)return`Only participants have ${n}, and ${t} is no participant of ${s}.`;let{role:r,
first_seq_id:i}=e.participant,a=io(r,n)?`sees it from #${b(i)} on`:`that role lacks ${n}`;return`${t} is a ${Me(r)} in ${s}\
, and ${a}.`}var Ee="Participants need feature level 13, and the node that answers runs an older version",Ke=e=>e instanceof
W&&(e.status===501||/unknown field "(with_)?participants"/.test(e.message));function ft(e){throw Ke(e)?new Error(Ee):e}var jt={Subject:e=>e.subject,Effect:e=>o(L,{tone:e.deny?"bad":"good",children:e.deny?"deny":"allow"}),Verbs:e=>e.verbs.join(
", "),Scope:e=>o(p,{children:[e.exact?`exactly ${e.scope}`:e.scope||"everywhere"," ",e.participants&&o(L,{children:"for \
participants"})]})};function Cs(e,t,n,s){if(e.participants&&(!s||s.startsWith("_")))return!1;let r=e.scope.split("{sub}").
join(t);if(!e.deny&&r!==e.scope&&t.includes("/"))return!1;let i=!e.exact&&s.startsWith(r.endsWith("/")?r:r+"/");if(r&&r!==
s&&!i)return!1;let a=s==="_audit/admin"||s==="_audit/removals";return e.verbs.includes(n)&&(e.deny||!a)||n==="inspect"&&
e.deny&&e.verbs.includes("read")?!0:e.verbs.includes("admin")||a&&e.verbs.includes("audit")}async function As(e,t){let n=async(i,a)=>(await g(
"AccessService/ListAccess",{kind:i,owner:a,page_size:1e3},t)).records,s=(await n("ACCESS_KIND_ROLE_ASSIGNMENTS",e)).map(
i=>"role:"+i.role_assignment.role);return(await Promise.all([e,"role:everyone",...s].map(i=>n("ACCESS_KIND_GRANTS",i)))).
flat().map(i=>i.grant)}function Ps({principal:e,verb:t="read",timeline:n=""}){let[s,{caller:r}]=[te("admin"),re(ne)],i=e??
r.principal,a=w(async c=>{let d=await g("AccessService/Can",{principal:e,timeline:n},c);return{can:pt(d,t),participation:co(
d,i,t,n),grants:s&&!i.startsWith("_")?await As(i,c):void 0}},[e,t,n]);return o(S,{of:a,children:({can:c,participation:d,
grants:u})=>o(p,{children:[o(k,{tone:c?"good":"warn",children:[c?"Yes":"No",": ",i," ",c?"has":"lacks"," ",t," on ",n||"\
the cluster",". ",d]}),u?o(x,{name:"Reasons",rows:u.filter(m=>Cs(m,i,t,n)),columns:jt,empty:"No grant applies."}):o("p",
{class:"soft",children:"Only an admin sees the grants behind this."}),o("p",{class:"soft",children:"Everything is denied\
 unless a grant allows it. A grant that denies wins, even over admin."}),o("pre",{children:R("can",t,n||!1,e&&`--princip\
al=${e}`)})]})})}var lo=({params:e})=>o(y,{title:"Who may do what, and why",children:[o(j,{fields:{principal:{label:"Can\
 principal",hint:"you"},verb:{label:"do verb",hint:"read",required:!0},timeline:{label:"on timeline",hint:"the whole clu\
ster"}},values:e,button:"Ask",send:t=>I("access",t)}),e.verb&&o(Ps,{...e})]});async function ht(e,t){let{unconfirmed_members:n}=await g("AccessService/ChangeAccess",e,t).catch(ft);return n.length?`I\
t is in force, but not yet on ${n.join(", ")}.`:"It is in force on all members."}function _t(e){let{token:t,buttons:n}=F(),
s=w(r=>g("AccessService/ListAccess",{kind:e.kind,page_size:B,page_token:t},r),[t]);return o(y,{title:e.title,tools:e.tools,
children:[o(S,{of:s,children:({records:r})=>o(x,{name:e.title,rows:r.map(i=>i[e.field]),columns:e.columns})}),n(s.data?.
next_page_token)]})}var uo=e=>(e.verbs??"").split(/[\s,]+/).filter(Boolean),po="only for participants",mo=e=>e.holds===po||
void 0,Rs=o(E,{title:"Grant verbs",effect:"The subject is a principal, or role:NAME. For the whole cluster use the comma\
nd line.",fields:{subject:{label:"Subject",required:!0},verbs:{label:"Verbs",hint:"read,tail",required:!0},scope:{label:"\
Scope",hint:"conv/",required:!0},holds:{label:"Holds",options:["in the whole scope",po]}},command:e=>R("grant",e.subject||
"SUBJECT",uo(e).join()||"VERBS",e.scope||"SCOPE",mo(e)&&"--participants"),run:(e,t)=>ht({grant:{subject:t.subject,verbs:uo(
t),scope:t.scope,participants:mo(t)}},e)}),$s=e=>o(E,{label:"Revoke",title:`Revoke ${e.verbs.join(", ")} of ${e.subject}`,
effect:e.deny?"What other grants allow is then allowed again.":"Streams that depend on it end.",command:()=>R("revoke",e.
subject,e.verbs.join(),e.scope||"--everywhere",e.exact&&"--exact",e.deny&&"--deny",e.participants&&"--participants"),run:t=>ht(
{revoke:e},t)}),Ns=o(E,{title:"Create a key",effect:"This page makes the key, and shows it once. The cluster gets only i\
ts hash.",fields:{name:{label:"Name",required:!0},principal:{label:"Principal",required:!0},hours:{label:"Lifetime in ho\
urs",hint:"2160, or 90d",required:!0}},command:e=>R("key","create",e.name||"NAME",`--principal=${e.principal||"PRINCIPAL"}`,
`--lifetime=${Ve(e.hours||"DURATION")}`),run:async(e,{name:t,principal:n,hours:s})=>{if(!isSecureContext)throw new Error(
"the browser computes hashes only with https, or on localhost");let[r,i]=["tmk_"+$e(),mt(s)],a={name:t,principal:n,lifetime:i,
hash:_e(await Ft(r))};return`${await ht({create_key:a},e)} The key is ${r}`}}),Ms=({params:e})=>o(p,{children:[o(lo,{params:e}),
te("admin")?o(p,{children:[o(_t,{title:"Grants",kind:"ACCESS_KIND_GRANTS",field:"grant",tools:Rs,columns:{...jt,Actions:$s}}),
o(_t,{title:"Keys",kind:"ACCESS_KIND_KEYS",field:"key",tools:Ns,columns:{Name:t=>t.name,Principal:t=>t.principal,Issued:t=>o(
$,{of:t.issued_at}),Expires:t=>t.expires_at?o($,{of:t.expires_at}):"never",Actions:({name:t})=>o(E,{label:"Revoke",title:`\
Revoke the key ${t}`,effect:"It stops working, and its streams end.",command:()=>R("key","revoke",t),run:n=>ht({revoke_key:t},
n)})}}),o("div",{class:"columns",children:[o(_t,{title:"Roles",kind:"ACCESS_KIND_ROLE_ASSIGNMENTS",field:"role_assignmen\
t",columns:{Principal:t=>t.principal,Role:t=>t.role}}),o(_t,{title:"Revoked credentials",kind:"ACCESS_KIND_REVOCATIONS",
field:"revocation",columns:{Principal:t=>t.principal,"Issued up to":t=>o($,{of:t.not_before})}})]})]}):o("p",{class:"sof\
t",children:"The lists of keys and grants need the verb admin."})]}),fo=({params:e})=>re(ne).caller.method!=="anonymous"?
o(Ms,{params:e}):o(y,{title:"You have not signed in",children:[o("p",{children:["Keys and grants need a cluster with cer\
tificates, and a principal. See ",o("code",{children:"docs/security.md"}),"."]}),o("div",{children:o("button",{onClick:()=>dispatchEvent(
new Event("refused")),children:"Sign in"})})]});var Je=class{#e;constructor(t){this.#e=Array.from(t,n=>n.charCodeAt(0))}raw(t){for(let n of t)this.#e.push(n);return this}fixed(t,n){
let s=atob(t??"");for(let r=0;r<n;r++)this.#e.push(s.charCodeAt(r)||0);return this}u32(t){return this.#e.push(t>>>24,t>>>
16,t>>>8,t),this}u64(t=0n){let n=BigInt(t);return this.u32(Number(BigInt.asUintN(32,n>>32n))).u32(Number(BigInt.asUintN(
32,n)))}text(t=""){let n=fe(t);return this.u32(n.length).raw(n)}async hash(t){return _e((await Dt(new Uint8Array(this.#e))).
subarray(0,t))}},_o=e=>new Je(`tidemark timeline 1
`).raw(fe(e)).hash(16);async function Es(e){if(e.revision)return e.revision.original_content_hash??"";let t=Object.entries(
e.attributes??{}).sort(([s],[r])=>ct(s,r)),n=new Je(`tidemark content 1
`).text(e.sender).text(e.type).u32(t.length);for(let[s,r]of t)n.text(s).text(r);return e.client_time?n.raw([1]).u64(Ue(e.
client_time)):n.raw([0]),n.raw(await Dt(at(e.payload))).hash(32)}async function Ls(e,t){let{source:n,revises:s}=t;if(!n&&
s?.compacted)return t.digest??"";let r=new Je(`tidemark ${n?"reference":s?"revision":"message"} 1
`);return r.fixed(e,16).u64(t.seq_id).u64(t.server_time?Ue(t.server_time):1n<<63n).text(t.message_id),n?r.text(n.timeline).
u64(n.seq_id).fixed(n.digest,16):s?r.text(t.sender).u64(s.seq_id).u64(s.revision).fixed(s.content_hash,32):r.fixed(await Es(
t),32).raw([0]),r.hash(16)}async function ho(e,t){let n=await Ls(e,t).catch(()=>"");return!!n&&n===t.digest}var Ut=2e3,Os="which was trimmed or deleted, or edited after this inbox had left";function Le(e){let{data:t}=w(s=>g("Acc\
essService/Can",{timeline:e.timeline},s),[e.timeline]),n=t?pt(t,e.verb):Pe.on;return e.on||n?o(Z,{on:e.on,set:e.set,children:"\
Show payloads"}):t?o("span",{class:"soft",children:["Payloads need the verb ",e.verb,"."]}):null}function Ht(e){try{return new TextDecoder(
"utf-8",{fatal:!0}).decode(at(e))}catch{return}}function Is({of:e}){let[t,n]=[Ht(e),z(Wn(e))],s=i=>i.length>Ut?`${i.slice(
0,Ut)}\u2026 (${n})`:i;if(t!==void 0)return o("div",{class:"payload",children:s(t)});let r=be(e.slice(0,2*Ut));return o(
"details",{children:[o("summary",{children:["Binary, ",n]}),o("pre",{children:s(r.replace(/.{8}/g,"$& "))})]})}var gt=e=>Object.
entries(e).map(([t,n])=>`${t}=${n}`).join(`
`);function qs({of:{timeline:e,source:t,revision:n,revises:s,silent:r}}){let i=s?.compacted?"compacted":s?.superseded?"s\
uperseded":s?.gone&&"trimmed";return o(p,{children:[t&&o("div",{children:t.gone?`From ${t.timeline} #${t.seq_id}, ${Os}`:
o(p,{children:["From ",o(ee,{timeline:t.timeline,seq:t.seq_id,children:[t.timeline," #",t.seq_id]})]})}),s&&!s.compacted&&
o("div",{children:[s.redacted?"Redacts ":"Edits ",o(ee,{timeline:t?.timeline??e,seq:s.seq_id})]}),r&&o(L,{children:"sile\
nt"}),i&&o(L,{children:i}),n&&o(L,{tone:"warn",children:n.redacted?"redacted":`revision ${n.revision}`})]})}var Bs=({source:e,
revision:t,revises:n})=>e?.gone||t?.redacted||n?.redacted||n?.superseded||n?.gone,Ae=({of:e,shown:t})=>o(p,{children:[o(
qs,{of:e}),t?o(p,{children:[o(Is,{of:e.payload}),o("div",{class:"payload soft",children:gt(e.attributes)})]}):!Bs(e)&&o(
"div",{class:"soft",children:"masked"})]});var bt="_audit/admin",yt=async(e,t,n)=>await g("TimelineService/Read",{timeline:bt,limit:t,...e?{before_seq_id:e}:{newest:!0}},
n).catch(Re(404))??null,Wt=o("p",{class:"soft",children:"There is no audit trail. Only a cluster with certificates keeps\
 one."});function Gt(e){let[t,n]=[Ht(e.payload)??"",`: ${e.attributes.outcome}`];return t.endsWith(n)?t.slice(0,-n.length):
t}var Ye={SeqId:e=>e.seq_id,Time:e=>o($,{of:e.server_time}),Who:e=>o(p,{children:[e.sender,o("br",{}),o("small",{class:"\
soft",children:[e.attributes.how," ",e.attributes.from]})]}),Act:e=>e.type,Outcome:({attributes:{outcome:e}})=>o(L,{tone:e===
"done"?"good":e==="begun"?"":"warn",children:e}),Detail:Gt};async function go(e,t){if(!isSecureContext)throw new Error("\
Not verified: the browser computes hashes only with https, or on localhost");for(let n of t.messages){if(n.revision||n.revises||
n.source||!await ho(e,n))throw new Error(`The digest chain is broken at #${n.seq_id}`);e=n.digest}return e}function Ds(){
let[e,t]=v(""),n=w(async s=>{let r=(await g("TimelineService/GetTimeline",{timeline:bt},s)).timeline,i=r.first_seq_id===
"1"?await _o(bt):r.trimmed_digest;for(let a=Number(r.first_seq_id),c=Number(r.last_seq_id);a<=c;){let d=Math.min(1e3,c-a+
1),u=await g("TimelineService/Read",{timeline:bt,from_seq_id:String(a),limit:d},s);i=await go(i,u),a+=u.messages.length||
d,t(`Verified up to ${b(a-1)} of ${b(c)}.`),await Fe(a<=c?500:0,s)}if(i!==r.digest)throw new Error("The digest chain doe\
s not end at the head");return r});return o(p,{children:[!n.data&&!n.error&&o("p",{class:"soft",children:e}),o(S,{of:n,children:s=>o(
k,{tone:"good",children:["The whole chain is intact, from #",s.first_seq_id," to #",s.last_seq_id,". It ends with ",o("c\
ode",{children:be(s.digest)}),". Keep that elsewhere: whoever rewrites all disks can rewrite the chain."]})})]})}function bo(){
let[e,t]=v(0),{token:n,buttons:s}=F(),r=w(async a=>{let c=await yt(n,B,a);return c?{...c,broken:await go(c.previous_digest,
c).then(()=>"",d=>d.message)}:null},[n]),i=r.data&&o("button",{onClick:()=>t(e+1),children:"Verify the whole trail"});return o(
y,{title:"Administrative acts",tools:i,children:[e>0&&o(Ds,{},e),o(S,{of:r,children:a=>a?o(p,{children:[a.broken?o(k,{tone:"\
bad",children:[a.broken,"."]}):o(k,{tone:"good",children:"This browser has verified the digests of the entries on this p\
age."}),o(x,{name:"Acts",rows:a.messages.toReversed(),columns:Ye})]}):Wt}),s(r.data?.has_more?r.data.first_seq_id:void 0)]})}var yo=500,Fs=`tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`,wt="rpc_backup_restore_point_timestamp_seconds";function ce(e){let[,t,n,s,
r]=/^(.*?)(?:, up to index (\d+), (\d+) bytes, (?:complete as of (\S+)|may be stale))?$/s.exec(Gt(e));return{kind:t,index:n,
size:s,complete:r,stale:!!n&&!r}}async function zt(e){let t;for(let[n,s]=["",0];s<yo;s+=100){let r=await yt(n,100,e);for(let i of r?.
messages.toReversed()??[]){if(i.type==="backup"&&i.attributes.outcome==="done"&&!ce(i).stale){let{complete:a}=ce(i);return a?
{point:Date.parse(a)}:{noneSince:Date.parse(i.server_time)}}t=Date.parse(i.server_time)}if(!r?.has_more)break;n=r.first_seq_id}
return{noneSince:t}}function Vt(e,t={}){let n=e.flatMap(a=>Te(a.metrics,wt)),s=Math.max(t.point??0,...n.map(a=>1e3*a));if(s)
return{point:s};let i=n.length>0&&n.length===G(e)?.members.length?Math.max(...e.map(({status:a})=>Date.parse(a?.started_at??
""))):NaN;return{noneSince:t.noneSince??(i||void 0)}}var Kt=({point:e,noneSince:t},n)=>(Date.parse(G(n)?.cluster_time??"")-
(e??t??NaN))/1e3;function Jt({of:e,nodes:t}){let n=r=>o($,{of:new Date(r).toISOString()}),s=Kt(e,t);return e.point?o(p,{
children:[n(e.point),s>=0&&`, ${O(Math.round(s)||1)} ago`]}):o(p,{children:["not known",e.noneSince&&o(p,{children:["; n\
o complete backup since ",n(e.noneSince)]})]})}function js(){let e=te("audit"),t=w(async s=>e?zt(s):{}),n=w(s=>oe(s,RegExp(
wt)));return o(S,{of:n,children:s=>{let r=Vt(s,t.data);return o(k,{tone:r.point?"":"warn",children:[o("strong",{children:[
"Restore point: ",o(Jt,{of:r,nodes:s}),"."]})," A restore brings back every write that was acknowledged before that mome\
nt, if the files were kept: the cluster knows only that it has sent them."]})}})}function Us(e){let t=[],n=r=>[r.attributes.
node,r.attributes.from,r.sender,ce(r).kind].join(),s=new Set;for(let r of e.filter(i=>i.type==="backup"||i.type==="resto\
re").reverse()){if(r.attributes.outcome!=="begun")s.add(n(r));else if(s.delete(n(r)))continue;t.push(r)}return t}var Hs={
Time:Ye.Time,Who:Ye.Who,Act:e=>o(p,{children:[e.type,o("br",{}),o("small",{class:"soft",children:ce(e).kind})]}),Outcome:Ye.
Outcome,Node:e=>e.attributes.node,"Log index":e=>ce(e).index&&b(ce(e).index),Size:e=>ce(e).size&&z(ce(e).size),"Complete\
 as of":e=>{let{complete:t,stale:n}=ce(e);return n?o(L,{tone:"warn",children:"may be stale"}):t&&o($,{of:t})}};function wo(){
let{token:e,buttons:t}=F(),n=w(s=>yt(e,yo,s),[e]);return o(p,{children:[o(js,{}),o(y,{title:"Backups and restores",children:[
o(S,{of:n,children:s=>s?o(p,{children:[o("p",{class:"soft",children:["From #",s.first_seq_id," to #",s.last_seq_id," of \
the audit trail."]}),o(x,{name:"Backups",columns:Hs,empty:"None in this part of the trail.",rows:Us(s.messages)})]}):Wt}),
t(n.data?.has_more?n.data.first_seq_id:void 0)]}),o(y,{title:"Take one",children:[o("p",{children:["A backup has every m\
essage, so only the command line takes one. See ",o("code",{children:"tidemark backup --help"}),"."]}),o("pre",{children:Fs})]})]})}var Zt=({user:e})=>o("a",{href:V("conversations",{user:e}),children:e});function vo(e){let{token:t,buttons:n}=F(e),s=w(async r=>{
try{let i={...e,page_size:B,page_token:t};return await g("TimelineService/ListParticipants",i,r).catch(Re(404))??{participants:[],
next_page_token:""}}catch(i){if(Ke(i))return null;throw i}},[e,t]);return{page:s,buttons:n(s.data?.next_page_token)}}var So={
Role:e=>Me(e.role),"Sees from":e=>`#${b(e.first_seq_id)}`,Joined:e=>o($,{of:e.joined_at})};async function ko(e,t){let{conversation:n}=await g(
"TimelineService/SetParticipants",e,t).catch(ft);return n?`It is done. ${e.timeline} has ${D(n.count,"participant")}.`:"\
It is done."}var Yt="all messages";function xo(e,t,n,s){return{fields:{...t,role:{label:"Role",options:oo},sees:{label:"\
Sees",options:[n,Yt]}},values:s,command:({user:r=s.user,role:i,sees:a})=>R("participants",e,`--add=${r||"USER"}`,`--role\
=${i}`,a===Yt&&"--history=all"),run(r,{user:i=s.user,role:a,sees:c}){let d=c===Yt?"1":"0";return ko({timeline:e,add:[{user:i,
role:ro(a),first_seq_id:d}]},r)}}}var Ws=({timeline:e})=>o(E,{title:"Add a participant",effect:"The user gets what the g\
rants for participants allow. History that it is given stays until it is removed.",...xo(e,{user:{label:"User",required:!0}},
"new messages",{role:"writer"})}),Gs=({timeline:e,user:t,role:n})=>o("div",{class:"row",children:[o(E,{label:"Change",title:`\
Change the participant ${t}`,effect:"A participant keeps the history that it has. If the user has left meanwhile, this a\
dds it again.",...xo(e,{},"the same messages",{user:t,role:Me(n)})}),o(E,{label:"Remove",title:`Remove the participant ${t}`,
final:!0,effect:"Its subscriptions end, its read marks are deleted, and nothing that is written afterwards reaches it.",
command:()=>R("participants",e,`--remove=${t}`),run:s=>ko({timeline:e,remove:[t]},s)})]}),zs=({of:e})=>o(ae,{of:{Count:`${D(
e.count,"participant")}, in version ${e.version}`,"Fan-out":e.fan_out?"to the inbox of each participant":"off: participa\
nts read the timeline itself","Read marks":e.private_read_marks?"private":"shown to all participants"}});function To({timeline:e}){
let{page:t,buttons:n}=vo({timeline:e}),s=w(i=>g("AccessService/Can",{timeline:e},i),[e]).data,r=!!t.data&&!!s?.verbs.includes(
"recipients");return o(y,{title:"Participants",tools:r&&o(Ws,{timeline:e}),children:[o(S,{of:t,children:i=>i?o(p,{children:[
i.conversation&&i.conversation.version!=="0"&&o(zs,{of:i.conversation}),o(x,{name:"Participants",rows:i.participants,id:a=>a.
user,empty:"Nobody.",columns:{User:a=>o(Zt,{user:a.user}),...So,...r&&{Actions:Gs}}})]}):o(k,{children:[Ee,"."]})}),n]})}
function Vs({user:e}){let{page:t,buttons:n}=vo({user:e});return o(y,{title:`Conversations of ${e}`,children:[o(S,{of:t,children:s=>s?
o(x,{name:"Conversations",rows:s.participants,empty:"None that you may see.",columns:{Timeline:r=>o(Y,{id:r.timeline}),...So}}):
o(k,{children:[Ee,"."]})}),n,o("pre",{children:R("participants",`--user=${e}`)})]})}var Co=({params:{user:e}})=>o(p,{children:[
o(j,{fields:{user:{label:"User",required:!0}},values:{user:e},button:"List",send:t=>I("conversations",t)}),e?o(Vs,{user:e}):
o("p",{class:"soft",children:"Name a user to see where it is a participant."})]});var Ks=({role:e,first_seq_id:t})=>e==="PARTICIPANT_ROLE_UNSPECIFIED"?"was removed":`is a ${Me(e)}, and sees from #${b(t)}`;
function Js({timeline:e,appended:t,participant:n,gone_seq_id:s,trimmed_first_seq_id:r,deleted_last_seq_id:i}){return n?o(
p,{children:[o(Zt,{user:n.user})," ",Ks(n)]}):t?o(p,{children:["appended ",o(ee,{timeline:e,seq:t.seq_id})]}):s?`appende\
d #${s}, which is gone`:r?`trimmed before #${r}`:`deleted up to #${i}`}async function Qt(e,t,n){try{let s={...e,with_participants:!t||
void 0};return{...await Ot("/v1/changes",s,n),old:t}}catch(s){if(t||!Ke(s))throw s;return Qt(e,!0,n)}}async function Ys(e,t,n){
let s=n&&!n.more?{position:n.position}:{now:!0},r=await Qt({...e,...s},!!n?.old,t);return{changes:[...r.changes.toReversed(),
...n?.changes??[]].slice(0,B),position:r.position,more:"position"in s&&!r.caught_up,old:r.old}}async function Zs(e,t,n){
let s=await Qt({...e,position:t||void 0},!1,n),[r,i]=[s.changes.slice(0,B),s.changes.length>B],a=i?r.at(-1).position:s.position;
return{changes:r,position:a,more:i||!s.caught_up,old:s.old}}function Ao({params:{prefix:e}}){let[[t,n],[s,r]]=[v(!0),v(!1)],
{token:i,buttons:a}=F(e,t),c={prefix:e,without_content:!s},d=w((m,_)=>t?Ys(c,m,_):Zs(c,i,m),[c,t,i],t?J:0);return o(p,{children:[
o(j,{fields:{prefix:{label:"Prefix"}},values:{prefix:e},button:"List",send:m=>I("changes",m)}),o(y,{title:t?"From now on\
, newest first":"From the oldest that is kept",tools:o(p,{children:[o(Z,{on:t,set:n,children:"Live"}),o(Le,{verb:"change\
s",timeline:e,on:s,set:r})]}),children:[o(S,{of:d,children:({changes:m,more:_,old:f})=>o(p,{children:[f&&o(k,{children:[
Ee,"."]}),t&&_&&o(k,{tone:"warn",children:"Changes come faster than this page takes them. It skips some."}),o(x,{name:"C\
hanges",rows:m,id:l=>l.position,empty:"No change yet.",columns:{Timeline:l=>o(Y,{id:l.timeline}),Change:Js,Time:l=>l.appended&&
o($,{of:l.appended.server_time}),Sender:l=>l.appended?.sender,Content:l=>l.appended&&o(Ae,{of:l.appended,shown:s})}})]})}),
!t&&a(d.data?.more?d.data.position:void 0)]})]})}var Oe=e=>Number(e.uptime_millis);function Qs(e,t){let[n,s]=[(Oe(t)-Oe(e))/1e3,[...t.bucket_seconds,1/0]],r=(i,a)=>Math.
max(0,Number(a)-Number(i));return t.stages.map(({stage:i,messages:a,buckets:c},d)=>{let u=e.stages[d];return{gateway:t.gateway,
stage:i,messages:a,seconds:n,rate:r(u.messages,a)/n,buckets:s.map((m,_)=>[m,r(u.buckets[_],c[_])])}})}function Xs(e){let t=me(
[]);return t.current=e.map(n=>[...(t.current.find(s=>s[0].gateway===n.gateway)??[]).filter(s=>Oe(s)<Oe(n)&&Oe(s)>Oe(n)-ze),
n]),t.current.flatMap(n=>Qs(n[0],n.at(-1)))}function Po({of:e}){let t=Xs(e.figures),n=r=>e.figures.find(i=>i.gateway===r),
s=r=>r===void 0?"\u2013":b(r);return o(p,{children:[o(y,{title:"Gateways",children:o(x,{name:"Gateways",rows:e.gateways,
empty:"No gateway is attached.",columns:{Gateway:r=>r,State:r=>e.silent_gateways.includes(r)?o(L,{tone:"bad",children:"s\
ilent"}):o(L,{tone:"good",children:"answers"}),Sessions:r=>s(n(r)?.sessions),Slow:r=>s(n(r)?.slow_sessions),Up:r=>O(Number(
n(r)?.uptime_millis)/1e3)}})}),t.length>0&&o(y,{title:"Delivery",children:[o(x,{name:"Delivery",rows:t,columns:{Gateway:r=>r.
gateway,Stage:r=>r.stage,"Since its start":r=>b(r.messages),"A second":r=>ge(r.rate),p50:r=>O(lt(.5,r.buckets)),p99:r=>O(
lt(.99,r.buckets)),Over:r=>O(r.seconds||NaN)}}),o("small",{class:"soft",children:"A message counts for each session. Tim\
es run from its append. Rates and times are of all sessions, since you opened this page, and five minutes at most."})]})]})}var vt=e=>`${e.user}#${e.device}`;function er({of:e}){let t=w(async n=>{let{sessions:s}=await g("SessionService/ListSess\
ions",{user:e.user,limit:1e3},n),r=s.find(i=>i.device===e.device)?.subscriptions??[];return Promise.all(r.map(async i=>{
let a=await g("TimelineService/GetTimeline",{timeline:i.timeline,without_content:!0},n).catch(Re(403,404));return{...i,head:a?.
timeline.last_seq_id}}))},[vt(e)]);return o(y,{title:`Position of ${vt(e)}`,children:o(S,{of:t,children:n=>o(x,{name:"Po\
sitions",rows:n,empty:"It follows no timeline.",columns:{Timeline:s=>o(Y,{id:s.timeline}),"Pushed up to":s=>b(s.last_seq_id),
Head:s=>s.head?b(s.head):"empty, or not yours to see",Behind:s=>s.head&&b(BigInt(s.head)-BigInt(s.last_seq_id))}})})})}var tr=({
of:{user:e,device:t}})=>o(E,{verb:"admin",label:"Close",title:`Close the session of ${e}#${t}`,effect:"The device loses \
nothing, and may connect again. To keep it out, revoke its credentials.",command:()=>R("session","close",e,t),run:async n=>(await g(
"SessionService/CloseSession",{user:e,device:t},n)).found?"Its gateway was told to close it.":"The leader knows no such \
session."});function Ro({params:e}){let{user:t,timeline:n}=e,[[s,r],[i,a]]=[v(!1),v()],{token:c,buttons:d}=F(t,n,s),u={user:t,
timelines:n?[n]:[],slow_only:s,limit:B,with_figures:!0,...JSON.parse(c||"{}")},m=w(l=>g("SessionService/ListSessions",u,
l),[u],J),_=m.data?.truncated?m.data.sessions.at(-1):void 0,f=me(void 0);return f.current=m.data??f.current,o(p,{children:[
f.current&&o(Po,{of:f.current}),i&&o(er,{of:i}),o(y,{title:"Sessions",tools:o(Z,{on:s,set:r,children:"Slow ones only"}),
children:[o(j,{fields:{user:{label:"User"},timeline:{label:"Follows timeline"}},values:e,button:"List",send:l=>I("device\
s",l)}),o(S,{of:m,children:({sessions:l})=>o(x,{name:"Sessions",rows:l,id:vt,columns:{User:h=>h.user,Device:h=>h.device,
Gateway:h=>`${h.gateway}, by ${h.transport}`,App:h=>h.app_version,Age:h=>O(Number(h.age_millis)/1e3),Unsent:h=>o(p,{children:[
z(h.unsent_bytes)," ",h.slow&&o(L,{tone:"warn",children:"slow"})]}),Actions:h=>o("div",{class:"row",children:[o("button",
{"aria-label":`Position of ${vt(h)}`,onClick:()=>a(h),children:"Position"}),o(tr,{of:h})]})}})}),d(_&&JSON.stringify({after_user:_.
user,after_device:_.device}))]})]})}var nr=65536,or=16384;async function $o(e,t){let n=$e(),s=(i,a=e,c=t)=>Promise.all(a.map(d=>g("ClusterService/Audit",{audit_id:n,
...i},c,d.path)));async function r(i){await s({arm:i}),await s({advance:i},e.slice(0,1));let[a,c,d,u]=["",nr,0,0];for(;;){
let m=await s({part:{after_key:a,max_records:c}}),_=m[0];if(m.every(f=>f.digest===_.digest&&f.records===_.records&&f.more===
_.more)){if([a,d,u]=[_.last_key,d+Number(_.records),u+Number(_.bytes)],!_.more)break}else if(c>1)c/=2;else{let f=m.map((l,h)=>`${e[h].
name} has ${l.last_is||"nothing"}`);throw new Error(`the nodes differ: ${f.join("; ")}. See the runbook TidemarkNodesDif\
fer`)}}return`No difference: ${D(e.length,"node")} with the same ${D(d,"record")} (${z(u)}) at log index ${b(i)}.`}try{for(let i=256;;i*=
4){let a=(await s({end:!0})).map(c=>Number(c.applied_index));try{return await r(String(Math.max(...a)+i))}catch(c){if(!(c instanceof
W)||![400,409].includes(c.status)||i>=or)throw c}}}finally{await s({end:!0},e,new AbortController().signal).catch(()=>{})}}var sr={id:{label:"Id of the new node",required:!0},dir:{label:"Its empty data directory",required:!0},client:{label:"Cl\
ient address",required:!0},raft:{label:"Raft address",required:!0},http:{label:"HTTP address",required:!0}},No=e=>e.replace(
/:\d*$/,"");function rr({raft_address:e},t){let n=r=>`${No(e)}:${Number(e.split(":").at(-1))+r}`,s=t.length+1;for(;t.some(
r=>r.node_id===`n${s}`);)s++;return{id:`n${s}`,dir:"/var/lib/tidemark",client:n(-1),raft:e,http:n(1)}}function ir(e,t,n,s){
let[r,i]=[s.id??"",t.filter(d=>d.reachable).map(d=>d.client_address)],a=new Set([s.client,s.http].map((d="")=>`--host=${No(
d).replace(/[[\]]/g,"")}`)),c=[`--tls-cert=certs/node-${r}.crt`,`--tls-key=certs/node-${r}.key`,"--tls-ca=certs/ca.crt",
"--tls-crl=certs/ca.crl"];return[R("member","remove",e.node_id),"# Then you run, with the other settings of your nodes:",
...n?[R("cert","node",r,...a)]:[],R("serve",`--node-id=${r}`,`--data-dir=${s.dir}`,`--listen=${s.client}`,`--raft-listen\
=${s.raft}`,`--http-listen=${s.http}`,...n?c:[],`--join=${i}`)].join(`
`)}async function ar(e,t,n){for(;;await Fe(J,t)){let s=G(await oe(t))?.members??[],r=s.find(i=>i.node_id===e);if(r?.reachable&&
he(r))return`${e} has joined, has caught up, and votes. The members are ${s.map(i=>i.node_id).join(", ")}.`;n(s.length?r?
r.reachable?`${e} has joined, and catches up. Its lag is ${b(r.lag)}.`:`${e} has joined, but the members do not reach it\
 at ${r.raft_address}.`:`Start ${e} now. Waiting for it to join.`:"No node answers.")}}function Mo({member:e,members:t}){
let[n,s]=[e.node_id,re(ne).caller.method!=="anonymous"];return o(E,{final:!0,label:"Replace",title:`Replace ${n}`,fields:sr,
values:rr(e,t),effect:`This removes ${n} for good: its data directory can never come back. If it is only stopped, start \
it
        instead. You then start the new node, and this dialog watches it until it votes.`,command:r=>ir(e,t,s,r),run:async(r,{
id:i},a)=>{if(t.some(c=>c.node_id===i&&c!==e))throw new Error(`${i} is a member already`);return await g("ClusterService\
/RemoveMember",{node_id:n},r),`${n} is removed. ${await ar(i,r,c=>a(`${n} is removed. ${c}`))}`}})}var Xt={Member:e=>o("strong",{children:e.node_id}),Role:e=>e.leader?"leader":he(e)?"voter":"non-voter",State:e=>e.reachable?
e.stalled?o(L,{tone:"bad",children:"stalled"}):e.drained?o(L,{tone:"warn",children:"drained"}):o(L,{tone:"good",children:"\
reachable"}):o(L,{tone:"bad",children:"unreachable"}),Applied:e=>e.reachable&&b(e.applied_index),Lag:e=>e.reachable&&b(e.
lag),Clock:e=>e.reachable&&e.clock_error&&`${O(e.clock_offset)} \xB1 ${O(e.clock_error)}`},en=({of:e})=>o(p,{children:e.
members.filter(t=>!t.reachable).map(t=>{let n=(Date.parse(e.cluster_time??"")-Date.parse(t.last_heard_at??""))/1e3;return o(
k,{tone:"warn",children:[t.last_heard_at?o(p,{children:[t.node_id," was last heard at ",o($,{of:t.last_heard_at}),", ",O(
Math.round(n))," ago."]}):`${e.node_id} does not know when ${t.node_id} was last up.`,t.unreachable_reason&&` ${e.node_id}\
 reports: ${t.unreachable_reason}.`," ","If it is only stopped or rebooting, start it: it catches up by itself. Replace \
it only if its disk is lost. ",o(Ce,{alert:"TidemarkMemberUnreachable"})]})})}),cr=async(e,t)=>`${(await g("ClusterServi\
ce/TransferLeadership",{node_id:e},t)).leader_id} leads now.`;async function lr(e,t){let{members:n}=await g("ClusterServ\
ice/RemoveMember",{node_id:e},t);return`${e} is removed. The members are ${n.map(s=>s.node_id).join(", ")}.`}async function dr(e,t,n){
let{streams:s}=await g("ClusterService/Drain",{node_id:e},n,t.path);return`${e} is drained, and has sent ${D(s,"stream")}\
 to other nodes. You can stop it now.`}function ur({member:e,members:t,node:n}){let s=e.node_id,r=n?"":" This page does \
not reach it.";return o("div",{class:"row",children:[!he(e)&&o(E,{label:"Promote",title:`Promote ${s}`,effect:"It gets a\
 vote. It must have caught up.",command:()=>R("member","promote",s),run:i=>g("ClusterService/PromoteMember",{node_id:s},
i).then(()=>`${s} votes now.`)}),he(e)&&e.reachable&&!e.leader&&!e.drained&&o(E,{label:"Hand over",title:`Make ${s} the \
leader`,effect:"Writes pause for a moment.",command:()=>R("leader","transfer",s),run:i=>cr(s,i)}),e.reachable&&!e.drained&&
o(E,{label:"Drain",title:`Prepare ${s} for a stop`,command:()=>R("member","drain",s),effect:"It gives up leadership, is \
not ready, and sends its clients away. It keeps its vote."+r,run:n&&(i=>dr(s,n,i))}),e.drained&&o(E,{label:"Resume",title:`\
Let ${s} serve again`,command:()=>R("member","resume",s),effect:"It is ready again, and takes clients."+r,run:n&&(i=>g("\
ClusterService/Drain",{node_id:s,resume:!0},i,n.path).then(()=>`${s} serves again.`))}),e.reachable&&o(E,{label:"Snapsho\
t",title:`Take a snapshot of ${s}`,effect:"It makes its state durable, and shortens its log."+r,command:()=>R("snapshot",
"--endpoints",e.client_address),run:n&&(async i=>{let{index:a}=await g("ClusterService/TakeSnapshot",{},i,n.path);return`${s}\
 has a snapshot at log index ${b(a)}.`})}),!e.reachable&&he(e)&&o(Mo,{member:e,members:t}),o(E,{final:!0,label:"Remove",
title:`Remove ${s} for good`,effect:"Its data directory can never come back.",command:()=>R("member","remove",s),run:i=>lr(
s,i)})]})}var mr=()=>o(E,{verb:"member",title:"Add a member",effect:"It gets no vote yet. A node that is started with --\
join needs none of this.",fields:{id:{label:"Node id",required:!0},raft:{label:"Raft address",required:!0}},command:e=>R(
"member","add",e.id||"NODE-ID",e.raft||"HOST:PORT"),run:(e,t)=>g("ClusterService/AddMember",{node_id:t.id,raft_address:t.
raft},e).then(()=>`${t.id} is a member without a vote. Promote it when it has caught up.`)});function pr({members:e,nodes:t}){
let n=e.filter((s,r)=>!t[r]).map(s=>s.node_id).join(", ");return o(E,{verb:"audit",title:"Compare all members",command:()=>R(
"audit","--state"),effect:n?`This page does not reach ${n}. Use the command, or tidemark console with all nodes.`:"Each \
member reads all its data at one log index. Clients can write meanwhile.",run:n?void 0:s=>$o(t,s)})}function Eo(){let e=te(
"member");return o(S,{of:w(t=>oe(t),[],J),children:t=>{let n=G(t);if(!n)return o(k,{tone:"bad",children:["No node answer\
s: ",t[0].error,". Trying again."]});let{members:s}=n,r=c=>t.find(d=>d.status?.node_id===c.node_id),i=s.filter(he),a=i.filter(
c=>c.reachable).length-(Math.floor(i.length/2)+1);return o(p,{children:[o(k,{tone:a>0?"good":a?"bad":"warn",children:a>0?
`The cluster survives the loss of ${a} of its ${i.length} voters.`:a?"A majority of the voters is not reachable.":"The n\
ext loss of a voter stops all writes."}),o(y,{title:"Configuration",tools:o(p,{children:[o(mr,{}),o(pr,{members:s,nodes:s.
map(r)})]}),children:[o(x,{name:"Members",rows:s,id:c=>c.node_id,columns:{...Xt,Raft:c=>c.raft_address,...e&&{Actions:c=>o(
ur,{member:c,members:s,node:r(c)})}}}),o(en,{of:n}),!e&&o("p",{class:"soft",children:"Changing members needs the verb me\
mber."})]})]})}})}function Ie(e){let t=Number(e.has)?Number(e.has)<Number(e.of??0)?"partly":"reached":"";return o("li",{class:t,children:[
o("h3",{children:e.name}),o("strong",{children:e.figure??b(e.has)+(e.of===void 0?"":` of ${b(e.of)}`)}),o("ul",{children:e.
children})]})}function fr({of:e}){let[t,n]=[e.message,te("audit")],s=r=>e.cursors.filter(i=>!r||BigInt(i.read_seq_id)>=BigInt(
t.seq_id)).map(i=>o("li",{children:i.reader}));return o("ol",{class:"way",children:[o(Ie,{name:"Log entry",has:1,figure:e.
log_index==="0"?"not known":b(e.log_index),children:o("li",{children:"committed"})}),o(Ie,{name:"Replicas",has:e.replicas.
filter(r=>r.has_message).length,of:e.replicas.length,children:e.replicas.map(r=>o("li",{children:[r.node_id," ",o(L,{tone:r.
has_message?"good":r.reachable?"warn":"bad",children:r.has_message?"has it":r.reachable?"behind":"unreachable"})]}))}),o(
Ie,{name:"Inboxes",has:e.inbox_count,children:e.inboxes.map(({inbox:r,seq_id:i,gone:a})=>o("li",{children:a?`${r}, trimm\
ed`:o(ee,{timeline:r,seq:i,children:[r," #",i]})}))}),o(Ie,{name:"Pushed to",has:e.pushed_to.length,figure:n?void 0:"not\
 known",children:[e.pushed_to.map(r=>o("li",{children:[r.user,"#",r.device," ",o("span",{class:"soft",children:["at ",r.
gateway]})]})),o("li",{class:"soft",children:n?"of the sessions that are open":"needs the verb audit"})]}),o(Ie,{name:"S\
tored by",has:e.delivered_count,of:e.cursor_count,children:s(!1)}),o(Ie,{name:"Read by",has:e.read_count,of:e.cursor_count,
children:s(!0)})]})}function _r({of:{timeline:e,seq_id:t}}){return o(S,{of:w(n=>g("TimelineService/Get",{timeline:e,seq_id:t},
n)),children:({message:n})=>o(p,{children:[o(Ae,{of:n,shown:!0}),o("small",{children:["Digest ",o("code",{children:be(n.
digest)})]})]})})}function hr({of:{log_index:e,message:t}}){let[n,s]=[Date.parse(t.server_time),o("code",{children:["tid\
emark.log_index=",e]})],r=P.trace_url.replaceAll("{log_index}",e).replaceAll("{from}",String(n-6e4)).replaceAll("{to}",String(
n+6e4));return o(p,{children:["If it was traced: ",r?o("a",{href:r,target:"_blank",rel:"noreferrer",children:s}):s]})}function gr({
timeline:e,seq:t,id:n}){let[[s,r],[i,a]]=[v(!1),v(0)],c=w(d=>g("TimelineService/Explain",{timeline:e,seq_id:t,message_id:n,
max_items:B,without_content:!0},d),[i]);return o(S,{of:c,children:d=>{let u=d.message,m=u.revision&&u.revision.seq_id!==
"0"?u.revision:void 0;return o(p,{children:[o(y,{title:"Its way",tools:o("button",{onClick:()=>a(i+1),children:"Ask agai\
n"}),children:[o(fr,{of:d}),d.truncated&&o(k,{children:["All are counted, but at most ",B," inboxes and readers are name\
d."]}),o("small",{class:"soft",children:"Stored and read go by the cursors of this timeline. An inbox has its own."})]}),
o(y,{title:"The message",tools:o(Le,{verb:"read",timeline:e,on:s,set:r}),children:o(ae,{of:{Timeline:o(Y,{id:u.timeline}),
SeqId:u.seq_id,"Message id":u.message_id,Sender:u.sender,Type:u.type,Content:s?o(_r,{of:u}):o(Ae,{of:u,shown:!1}),"Clien\
t time":u.client_time&&o($,{of:u.client_time}),"Server time":o($,{of:u.server_time}),"Last revision":m&&o(p,{children:[o(
ee,{timeline:u.source?.timeline??u.timeline,seq:m.seq_id}),", ",o($,{of:m.time})]}),Trace:d.log_index!=="0"&&o(hr,{of:d}),
Command:o("code",{children:R("explain",u.timeline,"--seq",u.seq_id)})}})})]})}})}var Lo=({params:e})=>o(p,{children:[o(j,
{fields:{timeline:{label:"Timeline",required:!0},seq:{label:"SeqId"},id:{label:"or message id"}},values:e,button:"Explai\
n",send:t=>I("message",t)}),e.timeline?o(gr,{...e},JSON.stringify(e)):o("p",{class:"soft",children:"Name a message to se\
e its way from the log to the devices."})]});var ye=e=>e.at(-1).nodes,le=e=>t=>ye(t).filter(n=>e(s=>We(n.metrics,s),n)).map(n=>n.name),St=e=>t=>ye(t).filter((n,s)=>dt(
t,s).some(e)).map(n=>n.name),Oo=e=>t=>ye(t).filter((n,s)=>e(t.map(r=>r.nodes[s]))).map(n=>n.name),Io=e=>ye(e).some(({status:t})=>t?.
leader_id),tn=e=>1-e("disk_free_bytes")/e("disk_size_bytes"),br=e=>ye(e).flatMap(t=>t.status?.members??[]).filter(t=>!t.
reachable).map(t=>t.node_id),yr=e=>t=>(G(ye(t))?.members??[]).filter(e).map(n=>n.node_id),wr=[["TidemarkNodeDown","criti\
cal","A node does not answer.",le((e,t)=>!t.status)],["TidemarkMemberUnreachable","critical","A member is not reached by\
 another one.",br],["TidemarkNoLeader","critical","The cluster has no leader, and takes no writes.",e=>G(ye(e))&&!Io(e)?
["cluster"]:[]],["TidemarkStandstill","critical","A node has work, and makes no progress.",Oo(e=>e.some(t=>Te(t.metrics,
"raft_standstill_seconds").some(n=>n>5)))],["TidemarkDiskAlmostFull","critical","A disk is more than 90 % full, or close\
 to the reserve of its node.",le(e=>tn(e)>.9||e("disk_free_bytes")<4*e("disk_reserve_bytes"))],["TidemarkNodeRestarts","\
warning","A node ends and starts again and again.",Oo(e=>new Set(e.flatMap(t=>t.status?.started_at??[])).size-1>2)],["Ti\
demarkLeaderChanges","warning","The leader changes again and again.",St(e=>Ne(e,"raft_leader_changes_total")>12)],["Tide\
markFollowerLags","warning","A node is more than ten seconds behind the leader.",e=>Io(e)?le(t=>t("raft_staleness_second\
s")>10)(e):[]],["TidemarkFsyncSlow","warning","One in a hundred syncs of the log takes more than 100 ms.",St(e=>Ge([e],"\
raft_log_append_seconds")>.1)],["TidemarkDiskFilling","warning","A disk is more than 80 % full.",le(e=>tn(e)>.8&&tn(e)<=
.9)],["TidemarkCertificateExpires","warning","The certificate of a node expires within 14 days.",le(e=>e("tls_expiry_tim\
estamp_seconds")-Date.now()/1e3<14*86400)],["TidemarkKeysUnusable","warning","A node cannot use its new TLS files, or re\
ad the keys for tokens.",le(e=>e("tls_files_broken")===1||e("auth_token_keys_broken")===1)],["TidemarkInsecure","warning",
"Anybody who reaches a node can read and delete everything.",le(e=>e("insecure")===1)],["TidemarkCallsRefused","warning",
"A node refuses calls because too much is in flight.",St(e=>Ne(e,"rpc_calls_refused_total")/e.seconds>.1)],["TidemarkClo\
cksApart","warning","The clock of a member is more than 500 ms off.",yr(e=>Math.abs(parseFloat(e.clock_offset??""))-parseFloat(
e.clock_error??"")>.5)],["TidemarkRetentionHeldBack","warning","Nothing is deleted by age, because the clocks disagree.",
le(e=>e("raft_clock_agreed")===0&&e("raft_is_leader")===1)],["TidemarkSnapshotInstallsRepeat","warning","A node needs on\
e snapshot after the other.",St(e=>Ne(e,"raft_snapshots_installed_total")>2.5)],["TidemarkErasureOverdue","warning","Rem\
oved text is not erased from a server's files in time.",le(e=>e("erasure_pending_seconds")>e("erasure_deadline_seconds"))],
["TidemarkCacheTooSmall","warning","A cache of the store is too small.",e=>ye(e).flatMap(t=>(t.metrics?.get("store_memor\
y_short")??[]).filter(n=>n.value>.5).map(n=>`${t.name} (${n.labels.flag})`))],["TidemarkBackupTooOld","warning","No node\
 has delivered a backup for 26 hours.",(e,t)=>t>26*3600?["cluster"]:[]]],qo=["TidemarkNotScraped","TidemarkNodesDiffer",
"TidemarkComparisonTooOld"],Bo=(...e)=>wr.map(([t,n,s,r])=>({name:t,severity:n,summary:s,about:[...new Set(r(...e))]})).
filter(t=>t.about.length);var vr=new RegExp(`^(${["insecure","disk_.*","tls_.*","auth_token_keys_broken","rpc_(messages_appended|calls_refused)_to\
tal","raft_(commit|log_append)_seconds_bucket","raft_(staleness|standstill)_seconds","raft_(is_leader|clock_agreed)","ra\
ft_(leader_changes|snapshots_installed)_total","erasure_.*","store_memory_short",wt].join("|")})$`);async function Sr(e,t=[]){
let n=await oe(e,vr),s=performance.now();return[...t.filter(r=>r.millis>s-ze),{millis:s,nodes:n}]}var kr=(e,t)=>e.length?
He(e.map(n=>Ne(n,t)/n.seconds)):NaN,xr=({nodes:e})=>Math.max(...(G(e)?.members??[]).filter(t=>t.reachable).map(t=>Number(
t.lag))),Tr=[["Appends a second",e=>kr(e,"rpc_messages_appended_total"),ge],["Commit, p99",e=>Ge(e,"raft_commit_seconds"),
O],["Fsync, p99",e=>Ge(e,"raft_log_append_seconds"),O],["Largest lag, entries",(e,t)=>xr(t),ge]];function Cr(e){let[t,[n,
s]]=[e.points[0][0],e.points.at(-1)],r=Math.max(...e.points.map(([,c])=>c).filter(Number.isFinite)),i=Math.max(n-t,10*J),
a=e.points.map(([c,d],u)=>{let m=e.points[u-1],_=m&&Number.isFinite(m[1])&&c-m[0]<5*J,f=`${100-100*(n-c)/i} ${100-100*d/
(r||1)}`;return Number.isFinite(d)?`${_?"L":"M"}${f}h0`:""});return o("figure",{class:"tile",children:[o("figcaption",{children:e.
name}),o("strong",{children:e.format(s)}),o("svg",{viewBox:"0 0 100 100",preserveAspectRatio:"none","aria-hidden":"true",
children:o("path",{d:a.join("")})}),o("small",{class:"soft",children:Number.isFinite(r)?`peak ${e.format(r)} in ${O(Math.
ceil((n-t+1)/1e3))}`:"nothing measured yet"})]})}function Ar({history:e}){let t=e.map(({nodes:n},s)=>n.flatMap((r,i)=>dt(
e.slice(Math.max(0,s-1),s+1),i)));return o("div",{class:"tiles",children:Tr.map(([n,s,r])=>o(Cr,{name:n,format:r,points:e.
map((i,a)=>[i.millis,s(t[a],i)])}))})}function Pr({alerts:e,backups:t}){return o(y,{title:"Alerts that would fire",tools:o(
"a",{href:V("runbook"),children:"All runbooks"}),children:[o("div",{"aria-live":"polite",children:o(x,{name:"Alerts",rows:e,
id:n=>n.name,empty:"None.",columns:{Severity:n=>o(L,{tone:n.severity==="critical"?"bad":"warn",children:n.severity}),Alert:n=>o(
p,{children:[o("strong",{children:n.name}),o("br",{}),n.summary]}),About:n=>n.name==="TidemarkBackupTooOld"?o(p,{children:[
"Restore point: ",t]}):n.about.join(", "),Runbook:n=>o(Ce,{alert:n.name})}})}),o("small",{class:"soft",children:["Only P\
rometheus can judge ",qo.join(", "),"."]})]})}function Rr({status:e,error:t}){return e?[e.not_serving_reason,e.sparing_reason,
e.retention_held_reason,...e.warnings].filter(Boolean):[t]}var nn=(e,t)=>o(p,{children:[e,o("br",{}),o("small",{class:"s\
oft",children:t})]});function $r({nodes:e}){let t=G(e),n=s=>r=>{let i=e.find(({status:a})=>a?.node_id===r.node_id);return i&&
s(i.status,i)};return o(y,{title:"Members",children:[o(x,{name:"Members",rows:t?.members??[],id:s=>s.node_id,empty:"Not \
known.",columns:{...Xt,Log:n(s=>nn(`${b(s.first_log_index)} to ${b(s.last_log_index)}`,s.snapshot_index==="0"?"no snapsh\
ot":`snapshot at ${b(s.snapshot_index)}`)),Data:n((s,{metrics:r})=>nn(z(s.disk_used_bytes),`${z(s.disk_free_bytes)} of ${z(
We(r,"disk_size_bytes"))} free`)),Certificate:n((s,{metrics:r})=>{let i=We(r,"tls_expiry_timestamp_seconds")-Date.now()/
1e3;return Number.isNaN(i)?"none":i<0?"expired":`${O(i)} left`}),Version:s=>s.reachable&&nn(s.version,n(r=>o("span",{title:r.
started_at,children:["up ",O(Math.round((Date.parse(r.cluster_time??"")-Date.parse(r.started_at??""))/1e3))]}))(s))}}),t&&
o(en,{of:t}),e.flatMap(s=>Rr(s).map(r=>o(k,{tone:"warn",children:[s.name,": ",r]})))]})}function Do(){let e=te("audit"),
t=w(async n=>e?zt(n):{},[],ze).data;return o(S,{of:w(Sr,[],J),children:n=>{let{nodes:s}=n.at(-1),r=Vt(s,t),[i,a]=[G(s),Bo(
n,Kt(r,s))],c=o(Jt,{of:r,nodes:s});return o(p,{children:[o(k,{tone:i?.leader_id?a.length?"warn":"good":"bad",children:[i?
i.leader_id?`${i.leader_id} leads, in term ${i.term}.`:"The cluster has no leader.":"No node answers.",a.length>0&&` ${D(
a.length,"alert")} would fire.`]}),o(Pr,{alerts:a,backups:c}),o(Ar,{history:n}),i&&i.members.length>P.nodes.length&&o("p",
{class:"soft",children:["Charts, disks and certificates are those of ",s.map(d=>d.name).join(", ")," only, and only a le\
ader measures commits. ",o("code",{children:"tidemark console"})," shows all nodes."]}),o($r,{nodes:s}),i&&o(y,{title:"C\
luster",children:o(ae,{of:{Id:o("code",{children:i.cluster_id}),Epoch:i.epoch,"Commit index":b(i.commit_index),Clock:o($,
{of:i.cluster_time}),"Restore point":c}})})]})}})}function on(e){let t=[e.max_age&&`older than ${O(e.max_age)}`,e.max_messages!=="0"&&`beyond the newest ${b(e.max_messages)}`,
e.max_bytes!=="0"&&`beyond ${z(e.max_bytes)}`,e.acked_by_all&&"delivered to all readers",e.acked_by.length&&`delivered t\
o ${e.acked_by.join(", ")}`].filter(Boolean).join(" and ");return[t?`Trims what is ${t}.`:"Trims nothing.",e.keep_at_least!==
"0"&&`Keeps at least ${b(e.keep_at_least)}.`,e.cursor_max_idle&&`Removes cursors that are idle for ${O(e.cursor_max_idle)}\
.`,e.compact_revisions_after&&`Compacts revisions after ${O(e.compact_revisions_after)}.`].filter(Boolean).join(" ")}async function sn(e,t){
let n=await g("TimelineService/SetPolicy",{policy:e,dry_run:!0},t);return`It would trim ${n.truncated?"at least ":""}${D(
n.messages_trimmed,"message")} in ${b(n.timelines_trimmed)} of ${D(n.timelines_seen,"timeline")}.`}var Fo={prefix:{label:"\
Prefix",hint:"conv/",required:!0},hours:{label:"Trim what is older than, in hours",hint:"720, or 30d"},messages:{label:"\
and beyond the newest so many messages"},keep:{label:"Always keep so many"}},jo=e=>({prefix:e.prefix,max_age:e.hours?mt(
e.hours):void 0,max_messages:e.messages||void 0,keep_at_least:e.keep||void 0}),Uo=(e,...t)=>R("policy","set",e.prefix||"\
PREFIX",!!e.hours&&`--max-age=${Ve(e.hours)}`,!!e.messages&&`--max-messages=${e.messages}`,!!e.keep&&`--keep-at-least=${e.
keep}`,...t),Nr=o(p,{children:[o(E,{verb:"policy",title:"Try a policy",effect:"This changes nothing.",fields:Fo,command:e=>Uo(
e,"--dry-run"),run:async(e,t)=>sn(jo(t),e)}),o(E,{verb:"policy",title:"Set a policy",fields:Fo,command:e=>Uo(e),effect:"\
It replaces the whole policy of the prefix. What it trims is gone for good, so try it first.",run:async(e,t)=>{let n=jo(
t);if(!parseInt(n.max_age??"")&&!Number(t.messages))throw new Error("give an age or a number of messages");return await g(
"TimelineService/SetPolicy",{policy:n},e),"The policy is set."}})]}),Ho=()=>o(y,{title:"Retention",tools:Nr,children:[o(
"p",{class:"soft",children:"The policy with the longest prefix holds, alone. You see those that you may set."}),o(S,{of:w(
e=>g("TimelineService/ListPolicies",{},e)),children:({policies:e})=>o(x,{name:"Policies",rows:e,id:t=>t.prefix,columns:{
Prefix:({prefix:t})=>o("a",{href:V("timelines",{prefix:t}),children:t||"all timelines"}),Conditions:on,Actions:({prefix:t})=>o(
E,{label:"Remove",title:`Remove the policy of ${t||"all timelines"}`,effect:"A policy with a shorter prefix then applies\
, and may trim more.",command:()=>R("policy","remove",t),run:n=>g("TimelineService/SetPolicy",{policy:{prefix:t}},n).then(
()=>"It is removed.")})}})})]});var rn=e=>e.server_time?Ue(e.server_time):0n,an=e=>`${e.timeline}\0${BigInt(e.seq_id).toString(16).padStart(16,"0")}`,Wo=(e,t)=>Number(
rn(t)-rn(e))||ct(an(t),an(e)),Mr=(e,t)=>t.score-e.score||Wo(e,t);function Er(e){let t=new Uint8Array([...new Uint8Array(
16),...fe(an(e))]),n=new DataView(t.buffer);return n.setFloat64(0,e.score),n.setBigInt64(8,rn(e)),_e(t).replaceAll("+","\
-").replaceAll("/","_").replaceAll("=","")}function Go(e,t,n){if(e.length===1)return e[0];let s=e.flatMap(u=>u.hits).sort(
t?Mr:Wo),r=s.slice(0,n),i=s.length>n||e.some(u=>u.next_page_token),a=e.some(u=>u.rebuilding),[c,d]=[e.map(u=>u.total),e.
map(u=>u.indexed_prefix)];return{hits:r,rebuilding:a,next_page_token:i&&r.length?Er(r.at(-1)):"",total:c.includes(void 0)?
void 0:String(c.reduce((u,m)=>u+BigInt(m),0n)),lag:a?void 0:`${Math.max(...e.map(u=>parseFloat(u.lag??"0")))}s`,indexed_prefix:d.
includes("")?"":d.join(" or ")}}var[Vo,zo]=[P.search_urls??[],20],Lr=({found:e,shown:t})=>o(p,{children:[o(k,{tone:e.rebuilding?"warn":"",children:[e.total!==
void 0&&`${D(e.total,"hit")}. `,e.rebuilding?"The index is being built, and hits may be missing.":`The index is at most ${O(
e.lag)} behind.`,e.indexed_prefix&&` It has only timelines that begin with ${e.indexed_prefix}.`]}),o(x,{name:"Hits",rows:e.
hits,empty:"Nothing that you may read matches.",columns:{Timeline:n=>o(Y,{id:n.timeline}),SeqId:n=>n.seq_id!=="0"&&o(ee,
{timeline:n.timeline,seq:n.seq_id}),Time:n=>o($,{of:n.server_time}),Sender:n=>n.sender,Text:n=>t||n.seq_id==="0"?o("span",
{class:"payload",children:n.snippet.map(({text:s,match:r})=>r?o("mark",{children:s}):s)}):o("span",{class:"soft",children:"\
masked"})}})]});function Or({params:e}){let[t,n]=v(!1),{token:s,buttons:r}=F(e),{query:i,prefix:a,sender:c,type:d,timelines:u,
best:m}=e,_={query:i,prefix:a,sender:c,type:d,timelines:!!u,page_size:zo,page_token:s,order:m?"SEARCH_ORDER_SCORE":"SEAR\
CH_ORDER_NEWEST"},f=w(async M=>{let T=async N=>JSON.parse(await pe(N.replace(/\/$/,"")+"/tidemark.v1.SearchService/Searc\
h",_,M));return Go(await Promise.all(Vo.map(T)),!!m,zo)},[_]),l=(M,T)=>o(Z,{on:!!e[M],set:N=>I("search",{...e,[M]:N?"1":
""}),children:T}),h=o(p,{children:[l("best","Best first"),l("timelines","Find timelines"),o(Z,{on:t,set:n,children:"Show\
 payloads"})]});return o(y,{title:"Hits",tools:h,children:[o(S,{of:f,children:M=>o(Lr,{found:M,shown:t})}),r(f.data?.next_page_token)]})}
function Ko({params:e}){return Vo.length?o(p,{children:[o(j,{fields:{query:{label:"Words",hint:'word "a phrase" -not'},prefix:{
label:"Prefix"},sender:{label:"Sender"},type:{label:"Type"}},values:e,button:"Search",send:t=>I("search",{...e,...t})}),
Object.keys(e).length>0&&o(Or,{params:e})]}):o(k,{children:["No search server is known. Start one, and give its address \
with ",o("code",{children:"--search-url"}),"."]})}var Ir=1e3;async function qr({id:e,from:t,before:n},s){if(n)return{before_seq_id:n};if(!t)return{newest:!0};if(/^\d+$/.test(
t))return{from_seq_id:t};let r=/^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::[\d.]+)?)(Z|[+-]\d\d:\d\d| UTC)?)?$/.exec(t);if(r){
let[,c,d="00:00",u="Z"]=r;return{from_time:new Date(`${c}T${d}${u.replace(" UTC","Z")}`).toISOString()}}let i={timeline:e,
message_id:t,without_content:!0},{message:a}=await g("TimelineService/Get",i,s);return{from_seq_id:a.seq_id}}async function Br(e,t,n,s){
let r=await qr(e,s);r.from_seq_id&&BigInt(r.from_seq_id)<BigInt(t.first_seq_id)&&(r.from_seq_id=t.first_seq_id);let i={timeline:t.
timeline,limit:B,max_bytes:262144,without_content:!n};return g("TimelineService/Read",{...i,...r},s)}function Dr({params:e,
page:t,head:n,shown:s}){let[r,i,{id:a}]=[BigInt(t.first_seq_id),BigInt(t.last_seq_id),e],c=r>BigInt(n.first_seq_id),d=i>
0n&&i<BigInt(n.last_seq_id);return o(p,{children:[o("div",{class:"row",children:[o("button",{disabled:!e.from&&!e.before,
onClick:()=>I("timeline",{id:a}),children:"Newest"}),o("button",{disabled:!d,onClick:()=>I("timeline",{id:a,from:String(
i+1n)}),children:"Newer"}),o("button",{disabled:!c,onClick:()=>I("timeline",{id:a,before:String(r)}),children:"Older"}),
o("button",{disabled:!c,onClick:()=>I("timeline",{id:a,from:n.first_seq_id}),children:"Oldest"})]}),o(x,{name:"Messages",
rows:t.messages.toReversed(),id:u=>u.seq_id,columns:{SeqId:u=>o(ee,{timeline:n.timeline,seq:u.seq_id}),Time:u=>o($,{of:u.
server_time}),Sender:u=>u.sender,Type:u=>u.type,Content:u=>o(Ae,{of:u,shown:s})}}),!c&&BigInt(n.first_seq_id)>1n&&o(k,{children:[
"Everything before #",n.first_seq_id," is gone: it was trimmed, deleted with an earlier timeline of this name, or left o\
ut of an import. To a participant, what precedes its join is gone too. There are no other gaps in a timeline."]})]})}function Fr({
timeline:e}){let[t,n]=v(),{token:s,buttons:r}=F(t),i=w(a=>g("TimelineService/ListCursors",{timeline:e,read_at_least:t,page_size:B,
page_token:s},a),[t,s]);return o(y,{title:"Cursors",children:[o(j,{fields:{n:{label:"Who has read up to SeqId"}},button:"\
Ask",send:a=>n(a.n||void 0)}),o(S,{of:i,children:({cursors:a})=>o(x,{name:"Cursors",rows:a,empty:"Nobody.",columns:{Reader:c=>c.
reader,Delivered:c=>b(c.delivered_seq_id),Read:c=>b(c.read_seq_id),Updated:c=>o($,{of:c.updated_at})}})}),r(i.data?.next_page_token)]})}
function jr({timeline:e}){let{token:t,buttons:n}=F(),s=w(r=>g("TimelineService/ListRecipients",{timeline:e,page_size:B,page_token:t},
r),[t]);return o(y,{title:"Recipients",children:[o(S,{of:s,children:r=>o(p,{children:[o("p",{children:[D(r.count,"recipi\
ent"),", in version ",r.version," of the set."]}),o("div",{class:"row",children:r.inboxes.map(i=>o(Y,{id:i}))})]})}),n(s.
data?.next_page_token)]})}function Ur({timeline:e}){let[t,n]=v(!1),s=w(async r=>{let{policies:i}=await g("TimelineServic\
e/ListPolicies",{},r),a=i.findLast(({prefix:c})=>e.startsWith(c)&&(c||e[0]!=="_"));return{policy:a,effect:a&&t?await sn(
{...a,prefix:e},r):""}},[t]);return o(y,{title:"Retention",children:o(S,{of:s,children:({policy:r,effect:i})=>r?o(p,{children:[
o(ae,{of:{"Policy of":r.prefix||"all timelines",Conditions:on(r)}}),i?o(k,{children:["Of the timelines whose ids begin w\
ith ",e,": ",i]}):o("div",{children:o("button",{onClick:()=>n(!0),children:"What would it trim?"})})]}):o("p",{children:"\
No policy that you may see applies."})})})}var Hr=e=>!/^(inbox\/|_)/.test(e),Jo=e=>[e.first_seq_id,e.last_seq_id,e.count].
join();function Yo({params:e}){let{id:t="",from:n,before:s}=e,[[r,i],[a,c]]=[v(!1),v(!1)],d=w(async(f,l)=>{let h=(await g(
"TimelineService/GetTimeline",{timeline:t,without_content:!r},f)).timeline,M=l&&Jo(l.head)===Jo(h);return{head:h,page:M?
l.page:await Br(e,h,r,f)}},[n,s,r],a&&!n&&!s?Ir:0),u=d.data?.head;return o(p,{children:[o(y,{title:"Messages",tools:o(p,
{children:[o(Z,{on:a&&!n&&!s,set:f=>(c(f),I("timeline",{id:t})),children:"Live"}),o(Le,{verb:"read",timeline:t,on:r,set:i})]}),
children:[o(j,{fields:{from:{label:"From SeqId, time or message id",hint:"2026-12-24 18:00"}},values:{from:n},button:"Go",
send:f=>I("timeline",{id:t,...f})}),o(S,{of:d,children:f=>o(Dr,{params:e,shown:r,...f})})]}),Hr(t)&&o(To,{timeline:t}),o(
"div",{class:"columns",children:[u&&o(y,{title:"Head",children:o(ae,{of:{Holds:`${D(u.count,"message")}, ${z(u.bytes)}`,
SeqIds:`${b(u.first_seq_id)} to ${b(u.last_seq_id)}`,Created:o($,{of:u.created_at}),Digest:r&&o("code",{children:be(u.digest)}),
Attributes:gt(u.attributes)&&o("span",{class:"payload",children:gt(u.attributes)})}})}),o(Ur,{timeline:t}),o(Fr,{timeline:t}),
o(jr,{timeline:t})]})]})}var Zo=new Map([["id","TIMELINE_ORDER_UNSPECIFIED"],["messages","TIMELINE_ORDER_MESSAGES"],["size","TIMELINE_ORDER_BYTES"],
["activity","TIMELINE_ORDER_ACTIVITY"]]);async function Qo(e,t,n){try{return await g("TimelineService/ListTimelines",{...e,
without_content:!0},n)}catch(s){let r=s instanceof W&&s.transient;throw t&&r?new Error(`${s.message}. Ask again, or give\
 a longer prefix`):s}}function Wr({prefix:e}){let t=w(n=>Qo({prefix:e,count_only:!0},!0,n));return o(S,{of:t,children:n=>o(
"span",{role:"status",children:D(n.count,"timeline")})})}function Xo({params:{prefix:e,by:t="id"}}){let[[n,s],[r,i]]=[v(),
v(0)],{token:a,buttons:c}=F(e,t),d={prefix:e,order:Zo.get(t),page_size:B,page_token:a},u=w(f=>Qo(d,t!=="id",f),[d,r]),m=n&&
n.prefix===e?o(Wr,{prefix:e},e):o("button",{onClick:()=>s({prefix:e}),children:"Count them"}),_=f=>f===t?i(r+1):I("timel\
ines",{prefix:e,by:f});return o(p,{children:[o(j,{fields:{prefix:{label:"Prefix",hint:"conv/"}},values:{prefix:e},button:"\
List",send:f=>I("timelines",f)}),o(y,{title:e?`Beginning with ${e}`:"All that you may see",tools:m,children:[o("div",{class:"\
row",children:[o("span",{class:"soft",children:"Sort by"}),[...Zo.keys()].map(f=>o(Z,{on:f===t,set:()=>_(f),children:f}))]}),
o("small",{class:"soft",children:"To count, and for each page in another order than by id, the node looks at each timeli\
ne with the prefix."}),o(S,{of:u,children:({timelines:f})=>o(x,{name:"Timelines",rows:f,columns:{Timeline:l=>o(Y,{id:l.timeline}),
Messages:l=>b(l.count),Size:l=>z(l.bytes),"Last SeqId":l=>b(l.last_seq_id),"Last entry":l=>o($,{of:l.last_server_time})}})}),
c(u.data?.next_page_token)]})]})}function cn(e){ie.set(e),location.reload()}function es({problem:e}){let[t,n]=v(e??(ie.get()&&"the cluster refuses this k\
ey or token")),s=(r="")=>/^[!-~]+$/.test(r)?cn(r):n("that is no key or token");return o("main",{class:"narrow",children:[
o("h1",{children:"Tidemark"}),o(y,{title:"Sign in",children:[t&&o(k,{tone:"bad",children:["Not signed in: ",t,"."]}),o(j,
{fields:{token:{label:"API key or token",type:"password",required:!0}},button:"Sign in",send:r=>s(r.token?.trim())}),P.oidc_issuer&&
o("button",{onClick:()=>Yn().catch(r=>n(r.message)),children:["Sign in at ",new URL(P.oidc_issuer).host]}),o("p",{class:"\
soft",children:"You can do here what your grants allow. This tab keeps the key until you close it."})]})]})}var ts=new Map([["overview",["Overview",Do]],["members",["Members",Eo]],["timelines",["Timelines",Xo]],["timeline",["Tim\
eline",Yo,"timelines"]],["conversations",["Conversations",Co]],["message",["Message",Lo]],["search",["Search",Ko]],["dev\
ices",["Devices",Ro]],["changes",["Changes",Ao]],["policies",["Policies",Ho]],["access",["Keys and grants",fo]],["trail",
["Audit trail",bo]],["backups",["Backups",wo]],["runbook",["Runbooks",to,"overview"]]]);function Gr({caller:e}){let{page:t,
params:n}=jn(),[s,r]=v(),[i,a,c=t]=ts.get(t)??["No such page",()=>null],d=t==="timeline"?`${i} ${n.id??""}`:i,u=me(null);
return X(()=>{document.title=`${d} \xB7 Tidemark`,u.current.focus()},[d]),o(ne.Provider,{value:{caller:e,ask:r},children:[
o("div",{class:"shell",children:[o("header",{children:[o("button",{class:"skip",onClick:()=>u.current.focus(),children:"\
Skip to the content"}),o("div",{class:"brand",children:[o("img",{src:"icon.svg",alt:"",width:"24",height:"24"}),"Tidemar\
k"]}),o("nav",{"aria-label":"Pages",children:[...ts].map(([m,[_,,f]])=>!f&&o("a",{href:V(m),"aria-current":m===c?"page":
void 0,children:_}))}),o("div",{class:"caller row",children:[o("span",{class:"soft",children:e.method==="anonymous"?"Nob\
ody has to sign in":`${e.principal}, by ${e.method}`}),ie.get()&&o("button",{onClick:()=>cn(""),children:"Sign out"})]})]}),
o("main",{children:[o("h1",{ref:u,tabIndex:-1,children:d}),o(no,{quiet:c==="overview"||c==="members"}),o(a,{params:n},d)]})]}),
s&&o(Un,{action:s,closed:()=>r(void 0)})]})}function zr({problem:e}){let[t,n]=v(!!e);X(()=>addEventListener("refused",()=>n(
!0)),[]);let s=w(r=>g("AccessService/WhoAmI",{},r));return t?o(es,{problem:e}):s.data?o(Gr,{caller:s.data}):o("main",{class:"\
narrow",children:[o("h1",{children:"Tidemark"}),o(S,{of:s,children:()=>null})]})}var Vr=await Zn().then(()=>{},e=>e.message);
Tn(o(zr,{problem:Vr}),document.getElementById("app"));
